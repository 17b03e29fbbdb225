"""Data moves between a real Redis and a node, in Redis' format."""

import concurrent.futures
import glob
import json
import pathlib
import random
import shutil
import subprocess
import unittest

from testing.process import ctl, nodes, redis_server, resp

DATE = 4_000_000_000_123
# At the bounds of each encoding of integers and strings.
NUMBERS = [sign * 2**bits + step for bits in (0, 7, 12, 15, 23, 31, 62)
           for sign in (1, -1) for step in (-1, 0)]
TEXTS = ['x' * size for size in (0, 58, 63, 64, 125, 126, 4095, 4096, 16377, 16378, 16379)]
ELEMENTS = [*NUMBERS, *TEXTS, '007', 'grüße']
MANY = [f'm{i}' for i in range(1000)]


def pairs(firsts, seconds):
    return [word for pair in zip(firsts, seconds) for word in pair]


FILL = [
    *(('SET', f'string{i}', element) for i, element in enumerate(ELEMENTS)),
    ('SET', b'\xff\0', 'v', 'PXAT', DATE),
    ('RPUSH', 'list', *ELEMENTS, *MANY), ('PEXPIREAT', 'list', DATE),
    *(('SADD', f'intset{bits}', -2**bits, 5) for bits in (15, 31, 63)),
    ('SADD', 'small set', 'a', 1), ('SADD', 'set', *ELEMENTS, *MANY),
    ('HSET', 'small hash', *pairs(MANY, NUMBERS)), ('HSET', 'hash', *pairs(MANY, ELEMENTS)),
    ('ZADD', 'small zset', *pairs(['inf', '-inf', 0.1, 5e-324, 7], MANY)),
    ('ZADD', 'zset', *pairs(['inf', '-inf', 5e-324, *(i / 7 for i in range(900))], MANY)),
    *(('XADD', 'stream', f'{1 + i // 9 * 70_000}-{i % 9}', 'f', i, f'g{i // 70}', 'v')
      for i in range(300)),
    *(('XADD', 'stream', '99000000-*', 'f', element) for element in ELEMENTS),
    ('XGROUP', 'CREATE', 'stream', 'g', 0), ('XGROUP', 'CREATE', 'stream', 'late', '$'),
    ('XGROUP', 'CREATECONSUMER', 'stream', 'g', 'idle'),
    *(('XREADGROUP', 'GROUP', 'g', name, 'COUNT', 3, 'STREAMS', 'stream', '>') for name in 'aba'),
    ('XCLAIM', 'stream', 'g', 'b', 0, '1-0', 'RETRYCOUNT', 5, 'TIME', 1000),
    ('XDEL', 'stream', '1-1'),
    ('XADD', 'emptied stream', 'MAXLEN', 0, '5-5', 'f', 'v'),
    ('XGROUP', 'CREATE', 'new stream', 'g', '$', 'MKSTREAM'),
]
KEYS = {words[1] for words in FILL if words[0] not in ('XGROUP', 'XREADGROUP')} | {'new stream'}


def connect(test, port):
    connection = resp.Connection(port)
    test.addCleanup(connection.close)
    return connection


def start_redis(test, *flags):
    """Returns a connection, when Redis has loaded its file."""
    redis = connect(test, redis_server.start(test, '--sanitize-dump-payload', 'yes', *flags))
    nodes.await_until('Redis has loaded', lambda: redis.pipeline([['PING']]) == ['PONG'])
    return redis


def stream_at(server, key):
    """Without what depends on the server, or is not kept."""
    def fields(words):
        return {name: [fields(each) for each in value] if name in ('groups', 'consumers') else value
                for name, value in zip(words[::2], words[1::2])
                if not name.startswith(('radix-', 'seen-', 'active-', 'lag'))}
    return fields(server.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0))


def contents(server):
    def scored(key):
        words = server.call('ZRANGE', key, 0, -1, 'WITHSCORES')
        return list(zip(words[::2], map(float, words[1::2])))
    read = {
        'string': lambda key: server.call('GET', key),
        'list': lambda key: server.call('LRANGE', key, 0, -1),
        'set': lambda key: sorted(server.call('SMEMBERS', key)),
        'hash': lambda key: dict(zip(server.call('HKEYS', key), server.call('HVALS', key))),
        'zset': scored,
        'stream': lambda key: stream_at(server, key),
    }
    return {key: (read[server.call('TYPE', key)](key), server.call('PEXPIRETIME', key))
            for key in KEYS}


def dump(server, key):
    server.send(resp.encode(['DUMP', key]))
    return server.read_bytes().split(b'\r\n', 1)[1][:-2]


def copy_keys(source, target):
    for key in KEYS:
        date = max(0, source.call('PEXPIRETIME', key))
        target.call('RESTORE', key, date, dump(source, key), 'ABSTTL')


class RdbTest(unittest.TestCase):

    def setUp(self):
        self.dir = nodes.make_dir()
        self.addCleanup(shutil.rmtree, self.dir)
        self.file = pathlib.Path(self.dir, 'dump.rdb')
        self.redis = start_redis(self, '--dir', self.dir)
        for words in FILL:
            self.redis.call(*words)
        self.expected = contents(self.redis)

    def start_node(self, *flags):
        node = nodes.one_node(self)
        node.flags += flags
        ctl.do(node.start(), 'upgrade')
        return node, connect(self, node.client_port)

    def assert_has_all(self, server):
        for key, found in contents(server).items():
            self.assertTrue(found == self.expected[key], f'{key}: {found}\n{self.expected[key]}')
        self.assertEqual(server.call('DBSIZE'), len(KEYS))

    def test_payloads_go_both_ways(self):
        _, node = self.start_node()
        copy_keys(self.redis, node)
        self.assert_has_all(node)
        self.redis.call('FLUSHALL')
        copy_keys(node, self.redis)
        self.assert_has_all(self.redis)

        good = dump(node, 'small set')
        for words in (('list', 0, good), ('k', -1, good), ('k', 'x', good), ('k', 0, good[1:]),
                      ('k', 0, ''), ('k', 0, good, 'FREQ', 256), ('k', 0, good, 'IDLETIME', -1),
                      ('k', 0, good, 'FREQ', 1, 'IDLETIME', 1), ('k', 0, good, 'FREQ'),
                      ('k', 0, good, 'FREQ', 1), ('k', 9, good, 'REPLACE', 'IDLETIME', 1)):
            ours, theirs = (str(s.pipeline([('RESTORE', *words)])) for s in (node, self.redis))
            self.assertEqual(ours, theirs)

    def test_files_go_both_ways_on_both_stores(self):
        self.redis.pipeline([('SET', 'gone', 'v', 'PX', 300), ('SAVE',)])
        nodes.await_until('a key expires', lambda: not self.redis.call('EXISTS', 'gone'))
        for machine in ('memory', 'rocksdb'):
            node, client = self.start_node(f'--machine={machine}', '--command_budget=1MiB')
            client.pipeline([('RPUSH', 'list', 'old'), ('SADD', 'string0', 'old'),
                             ('SET', 'hash', 'old', 'EX', 1000)])
            code, out, said = ctl.run(node.raft_port, '--json', 'import', self.file)
            self.assertEqual(code, ctl.DONE, said)
            self.assertEqual(json.loads(out), {'keys': len(KEYS), 'expired': 1})
            self.assert_has_all(client)
            ctl.do(node, 'export', f'{self.dir}/{machine}')
            self.assertEqual(glob.glob(f'{self.dir}/{machine}*'), [f'{self.dir}/{machine}'])
            self.assert_has_all(start_redis(self, '--dir', self.dir, '--dbfilename', machine))

    def test_redis_cli_gets_all_databases_without_what_was_flushed(self):
        self.redis.pipeline([('SELECT', 15), ('SET', 'list', 'x' * 3_000_000), ('SAVE',)])
        for machine in ('memory', 'rocksdb'):
            node, client = self.start_node(f'--machine={machine}')
            ctl.do(node, 'import', str(self.file))
            client.pipeline([('SELECT', 1), ('SET', 'k', 'v'), ('FLUSHDB',), ('SWAPDB', 15, 2)])
            subprocess.run(['redis-cli', '-p', str(node.client_port), '--rdb',
                            f'{self.dir}/{machine}'], check=True, capture_output=True, timeout=120)
            self.assertFalse(pathlib.Path(node.data_dir(), 'export').exists())
            loaded = start_redis(self, '--dir', self.dir, '--dbfilename', machine)
            self.assert_has_all(loaded)
            self.assertEqual(loaded.pipeline([('SELECT', 1), ('DBSIZE',), ('SELECT', 2),
                                              ('STRLEN', 'list')]), ['OK', 0, 'OK', 3_000_000])

    def test_functions_are_left_out_only_on_request(self):
        library = "#!lua name=one\nredis.register_function('f', function() return 1 end)"
        self.redis.pipeline([('FUNCTION', 'LOAD', library), ('SAVE',)])
        node, client = self.start_node()
        self.assertEqual(ctl.run(node.raft_port, 'import', self.file)[0], ctl.REFUSED)
        out = ctl.do(node, '--json', '--skip_functions_and_modules', 'import', str(self.file))
        self.assertEqual(json.loads(out), {
            'keys': len(KEYS), 'expired': 0, 'skipped_function_libraries': 1,
            'skipped_module_keys': 0, 'skipped_module_records': 0})
        self.assert_has_all(client)

    def test_a_bad_file_writes_nothing(self):
        node, client = self.start_node()
        self.redis.call('SAVE')
        whole = self.file.read_bytes()
        self.redis.pipeline([('SADD', 'wide', 'x' * 70_000), ('SAVE',)])
        for content, cause in ((whole[:-20], 'truncated'), (b'', 'truncated'),
                               (whole[:-8] + b'12345678', 'the checksum is wrong'),
                               (self.file.read_bytes(), '64 KiB, at the key "wide"')):
            self.file.write_bytes(content)
            code, _, said = ctl.run(node.raft_port, 'import', self.file)
            self.assertEqual(code, ctl.REFUSED)
            self.assertIn(cause, said)
        self.assertEqual(client.call('DBSIZE'), 0)

    def test_an_import_outlasts_the_leader_that_it_asked(self):
        elements = [random.Random(i).randbytes(500).hex() for i in range(10_000)]
        self.redis.pipeline([('FLUSHALL',), ('RPUSH', 'list', *elements), ('SAVE',)])
        cluster = nodes.three_nodes(self)
        ctl.do(cluster[0], 'upgrade')
        leader = nodes.await_leader(cluster)
        other = next(node for node in cluster if node is not leader)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            importing = pool.submit(ctl.run, leader.raft_port, 'import', self.file)
            nodes.await_until('the import has begun', lambda: other.call('LLEN', 'list'))
            leader.kill()
            code, _, said = importing.result()
        self.assertEqual(code, ctl.DONE, said)
        self.assertTrue(other.call('LRANGE', 'list', 0, -1) == elements)


if __name__ == '__main__':
    unittest.main()
