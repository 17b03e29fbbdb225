"""Random commands get the same bytes from a node as from a real Redis, in RESP2 and RESP3.

TROUPE_SEED repeats a run. COMMANDS says how many there are: a million take about ten minutes.
"""

import os
import random
import unittest

from testing.process import nodes, redis_server, resp
from testing.process.commands import (
    bits, chance, geo, hashes, hyperloglogs, keys, lists, scripts, sets, sorted_sets, streams,
    strings)

COMMANDS = int(os.environ.get('COMMANDS', '20000'))

TYPES = (scripts, strings, hashes, lists, sets, sorted_sets, bits, keys, streams, hyperloglogs, geo)
# Their answers may differ by the time between the two questions.
CLOCKS = ('TTL', 'PTTL', 'EXPIRETIME', 'PEXPIRETIME')
# The elements of their answers are in any order.
UNORDERED = tuple(name for of_type in TYPES for name in of_type.UNORDERED)


class Server:
    """A connection whose replies stay bytes."""

    def __init__(self, test, port, protocol):
        self._connection = resp.Connection(port)
        test.addCleanup(self._connection.close)
        self.replies([('HELLO', protocol)])

    def replies(self, commands):
        self._connection.send(b''.join(map(resp.encode, commands)))
        return [self._connection.read_bytes() for _ in commands]


class Commands:
    """Random commands of all types on a few keys."""

    def __init__(self, seed):
        self._chance = chance.Chance(seed)

    def one(self):
        """Returns the words of a command. Some are malformed."""
        of_type = self._chance.one_of(*TYPES)
        return self._chance.one_of(*of_type.commands(self._chance))

    def watched(self):
        """Returns a transaction of a client that watches a key, which may change before."""
        c = self._chance
        every_key = [f'key{i}' for i in range(12)] + [f'list{i}' for i in range(4)]
        watched = c.one_of(every_key, [c.key(), c.key()])
        change = c.one_of(self.one(), self.one(), self.one(), ('UNWATCH',))
        # In Redis these fail a transaction only if a watched key exists
        # (tools/docs/redis/redis-differences.md).
        create = [('SET', watched[0], 1)] if change[0] in ('FLUSHDB', 'SWAPDB') else []
        return [*create, ('WATCH', *watched), ('TYPE', c.key()), change,
                ('MULTI',), self.one(), self.one(), c.one_of(('EXEC',), ('DISCARD',))]

    def blocking(self):
        """Returns a transaction with commands that would wait outside of it."""
        c = self._chance
        some = [c.one_of(*lists.blocking_commands(c)) for _ in range(1 + c.below(4))]
        return [('MULTI',), *some, ('EXEC',)]

    def story(self):
        """Returns commands that build on each other, outside of any transaction that is open."""
        c = self._chance
        return [('DISCARD',), *c.one_of(streams, streams, hyperloglogs, geo).story(c)]

    def some(self):
        """Returns the commands of a pipeline."""
        if self._chance.below(5) == 0:
            return self.watched()
        if self._chance.below(5) == 0:
            return self.blocking()
        if self._chance.below(8) == 0:
            return self.story()
        return [self.one() for _ in range(1 + self._chance.below(30))]


def agree(command, ours, theirs):
    """Returns whether the answers are the same."""
    if ours == theirs:
        return True
    if command[0] in streams.WITH_TIMES:
        return streams.without_times(ours) == streams.without_times(theirs)

    def close(one, other):
        both = one[:1] == other[:1] == b':' and len(one) > 3
        return one == other or both and abs(int(one[1:]) - int(other[1:])) <= 2000
    lines = [reply.split(b'\r\n') for reply in (ours, theirs)]
    if len(lines[0]) != len(lines[1]):
        return False
    if command[0] in CLOCKS + ('EXEC',) and all(map(close, *lines)):
        return True
    return command[0] in UNORDERED + ('EXEC',) and all(map(close, *map(sorted, lines)))


class RedisAnswersTest(unittest.TestCase):

    def compare(self, protocol):
        seed = int(os.environ.get('TROUPE_SEED') or random.randrange(10**6))
        node = nodes.one_node(self)
        node.start()
        ports = node.client_port, redis_server.start(self)
        ours, theirs = (Server(self, port, protocol) for port in ports)
        if b'redis_version:7.0.' not in theirs.replies([('INFO', 'server')])[0]:
            self.skipTest('a node replies as Redis 7.0 does, and this Redis has another version')
        commands = Commands(seed)
        done = 0
        while done < COMMANDS:
            pipeline = commands.some()
            answers = zip(pipeline, ours.replies(pipeline), theirs.replies(pipeline))
            for i, (command, own, real) in enumerate(answers):
                self.assertTrue(
                    agree(command, own, real),
                    f'--test_env=TROUPE_SEED={seed}: {command} gets {own[:300]!r}, and from Redis '
                    f'{real[:300]!r}, after {pipeline[:i]}')
            done += len(pipeline)

    def test_resp2(self):
        self.compare(2)

    def test_resp3(self):
        self.compare(3)


if __name__ == '__main__':
    unittest.main()
