"""Scripts that call the commands of the other types, and the commands on databases."""

from testing.process.commands.chance import Chance, Commands

UNORDERED = ()

_CALL = 'return redis.pcall(unpack(ARGV))'
_SHAPES = ('return {KEYS, ARGV, 3.9, true, false, {ok = "fine"}}',
           'return cjson.encode(cmsgpack.unpack(cmsgpack.pack(ARGV)))',
           'return {struct.unpack(">I2s", struct.pack(">I2s", #ARGV[1], KEYS[1]))}',
           'return bit.tohex(bit.bxor(#ARGV[1], 255))',
           'return redis.call("incr", KEYS[1])', 'return redis.error_reply("MY failure")',
           'redis.setresp(3) return redis.call("zscore", KEYS[1], "name1")')


def _database(c: Chance) -> str:
    return str(c.one_of('0', '0', '0', '1', '15', '16', 'x'))


def commands(c: Chance) -> Commands:
    """Returns commands of which the test takes one."""
    key = c.key()
    inner = c.one_of(('SET', key, c.value()), ('GET', key), ('INCRBY', key, c.number()),
                     ('RPUSH', key, c.value()), ('LRANGE', key, 0, -1), ('LPOP', key, 2),
                     ('ZADD', key, 1.5, c.name()), ('ZRANGE', key, 0, -1, 'WITHSCORES'),
                     ('DEL', key), ('GET',), ('NOTHING',), ('MULTI',), ('PUBLISH', 'c', 1))
    return (
        ('EVAL', _CALL, 0, *inner), ('EVAL', _CALL, 0, *inner), ('EVAL_RO', _CALL, 0, *inner),
        ('EVAL', c.one_of(*_SHAPES), 1, key, c.name()), ('EVAL', _CALL, c.one_of(-1, 2, 'x'), key),
        ('SCRIPT', 'LOAD', 'return 1'), ('EVALSHA', 'e0e1f9fabfc9d4800c877a703b823ac0578ff8dc', 0),
        ('MOVE', key, _database(c)), ('COPY', key, c.key(), 'DB', _database(c)), ('DBSIZE',),
        c.one_of(('SWAPDB', _database(c), _database(c)), ('FLUSHDB',), *[('TYPE', key)] * 8))
