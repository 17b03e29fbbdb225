"""Every command needs the same rights as in a real Redis."""

import itertools
import unittest

from testing.process import nodes, redis_server, resp

# Each of these keys is named for the user's rights to it.
KEYS = ('none', 'read', 'write', 'both')
RULES = 'on nopass %R~read %W~write ~both +@all'

# access_test.cc has the rights of those that have keys.
NOT_IN_REDIS = {'cas', 'delifeq', 'loghash', 'logindex', 'members', 'read', 'sentinel', 'session',
                'status'}
# Debian's Redis is older than these.
NOT_IN_REDIS |= {'hexpire', 'hexpireat', 'hexpiretime', 'hgetdel', 'hgetex', 'hpersist', 'hpexpire',
                 'hpexpireat', 'hpexpiretime', 'hpttl', 'hsetex', 'httl', 'waitaof'}

# Arguments that a command's description does not suggest. K stands for a key.
OPTIONS = {
    'set': ['K v GET', 'K v NX', 'K GET', 'K v EX 1 GET'],
    'bitfield': ['K GET u8 0', 'K SET u8 0 1', 'K INCRBY u8 0 1', 'K OVERFLOW SAT GET u8 0'],
    'sort': ['K STORE K', 'K BY nosort LIMIT 0 1 STORE K'],
    'object': ['ENCODING K', 'REFCOUNT K', 'IDLETIME K'],
}


def as_dict(pairs):
    return dict(zip(pairs[::2], pairs[1::2]))


def arguments_of(arity, key_specs):
    """Returns arguments with a K wherever Redis expects a key, two where there may be many."""
    words = dict.fromkeys(range(1, abs(arity)), '1')
    for spec in map(as_dict, key_specs):
        first = as_dict(as_dict(spec['begin_search'])['spec']).get('index')
        find = as_dict(as_dict(spec['find_keys'])['spec'])
        if first is None:
            continue
        if find.get('lastkey', -1) >= 0:
            words.update(dict.fromkeys(range(first, first + find['lastkey'] + 1), 'K'))
        elif 'keynumidx' in find:
            words.update({first: '2', first + 1: 'K K'})
        else:
            words[first] = 'K K' if find['keystep'] == 1 else 'K 1 K'
    return ' '.join(words.values())


def with_all_keys(name, arguments):
    return itertools.product([name], *(KEYS if word == 'K' else [word]
                                       for word in arguments.split()))


def is_refused(client, command):
    """Only queues the command, so that none blocks or changes anything."""
    reply = client.pipeline([('MULTI',), command, ('DISCARD',)])[1]
    assert 'wrong number' not in str(reply), command
    return str(reply).startswith('NOPERM')


class RedisPermissionsTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        node = nodes.one_node(self)
        with open(f'{node.directory}/users', 'w', encoding='utf-8') as file:
            file.write(f'user default {RULES}\n')
        node.flags.append(f'--users={file.name}')
        self.node = node.start().connect()
        self.addCleanup(self.node.close)
        self.redis = resp.Connection(redis_server.start(self))
        self.addCleanup(self.redis.close)
        self.redis.call('ACL', 'SETUSER', 'default', 'reset', *RULES.split())
        self.names = sorted(set(self.node.call('COMMAND', 'LIST')) - NOT_IN_REDIS)

    def test_every_key_of_every_command_needs_the_same_rights(self):
        commands = []
        for name, arity, *_, key_specs, _ in self.redis.call('COMMAND', 'INFO', *self.names):
            described = [arguments_of(arity, key_specs)] if key_specs else []
            for arguments in described + OPTIONS.get(name, []):
                commands += with_all_keys(name, arguments)
        refused = {c for c in commands if is_refused(self.redis, c)}
        self.assertGreater(len(refused), 500)
        self.assertEqual({c for c in commands if is_refused(self.node, c)}, refused)

    def test_every_command_is_in_the_same_categories(self):
        ours, theirs = ({(name, category) for category in client.call('ACL', 'CAT')
                         for name in client.call('ACL', 'CAT', category)}
                        for client in (self.node, self.redis))
        # Of these only the subcommands do anything.
        both = dict(ours).keys() & dict(theirs).keys() - {'object', 'xgroup', 'xinfo'}
        theirs.discard(('wait', 'blocking'))  # Redis 8 has that, but 7.0 does not
        self.assertGreater(len(both), 150)
        self.assertEqual([pair for pair in ours ^ theirs if pair[0] in both], [])


if __name__ == '__main__':
    unittest.main()
