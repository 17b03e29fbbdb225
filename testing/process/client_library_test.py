"""redis-py with its defaults, as programs use it: with hiredis, and without."""

import subprocess
import threading
import unittest

import redis

from testing.process import nodes


class ClientLibraryTest(unittest.TestCase):

    def setUp(self) -> None:
        self.node = nodes.one_node(self)
        self.node.start()
        self.client = redis.Redis(port=self.node.client_port, decode_responses=True)
        self.addCleanup(self.client.close)

    def test_a_pipeline_is_a_transaction(self) -> None:
        pipeline = self.client.pipeline()
        pipeline.set('name', 'troupe').incr('n').get('n').mget('name', 'absent')
        self.assertEqual(pipeline.execute(), [True, 1, '1', ['troupe', None]])

    def test_nothing_of_a_refused_pipeline_happens(self) -> None:
        pipeline = self.client.pipeline()
        pipeline.incr('n').execute_command('NOSUCH').incr('n')
        with self.assertRaises(redis.RedisError):
            pipeline.execute()
        self.assertIsNone(self.client.get('n'))

    def test_a_transaction_begins_anew_when_a_watched_key_changes(self) -> None:
        others = iter((10, 20))

        def double(pipeline: redis.client.Pipeline) -> None:
            n = int(pipeline.get('n') or 1)
            for other in others:
                self.client.set('n', other)
                break
            pipeline.multi()
            pipeline.set('n', 2 * n)
        self.assertEqual(self.client.transaction(double, 'n'), [True])
        self.assertEqual(self.client.get('n'), '40')

    def test_a_session_ends_by_itself_unless_it_is_used(self) -> None:
        self.client.set('session', 'me', ex=60)
        self.assertEqual(self.client.getex('session', ex=100), 'me')
        self.client.set('other', 'you', px=1)
        nodes.await_until('it expires', lambda: self.client.get('other') is None)
        nodes.await_until('it is removed', lambda: self.client.dbsize() == 1)
        self.assertIn(self.client.ttl('session'), range(61, 101))

    def test_a_key_expires_by_the_time_that_clients_are_told(self) -> None:
        seconds, _ = self.client.time()
        self.client.set('k', 'v', ex=100)
        self.assertIn(self.client.expiretime('k') - seconds, range(100, 160))

    def test_many_reads_are_one_transaction(self) -> None:
        values = {f'k{i}': 'x' * i for i in range(1000)}
        self.client.mset(values)
        pipeline = self.client.pipeline()
        for key in values:
            pipeline.get(key)
        self.assertEqual(pipeline.execute(), list(values.values()))

    def test_hashes_lists_and_sets_are_pythons(self) -> None:
        self.client.hset('user', mapping={'name': 'Ada', 'visits': 1})
        self.assertEqual(self.client.hincrby('user', 'visits', 2), 3)
        self.assertEqual(self.client.hgetall('user'), {'name': 'Ada', 'visits': '3'})
        self.assertEqual(self.client.rpush('list', 'a', 'b', 'c'), 3)
        self.assertEqual(self.client.lrange('list', 0, -1), ['a', 'b', 'c'])
        self.client.sadd('odd', 1, 3)
        self.client.sadd('prime', 2, 3)
        self.assertEqual(self.client.sinter('odd', 'prime'), {'3'})

    def test_a_leader_board_ranks_its_players(self) -> None:
        self.client.zadd('board', {'Ada': 10, 'Bob': 20, 'Eve': 5.5})
        self.assertEqual(self.client.zincrby('board', 15, 'Ada'), 25)
        best = self.client.zrevrange('board', 0, 1, withscores=True)
        self.assertEqual(best, [('Ada', 25), ('Bob', 20)])
        self.assertEqual(self.client.zrevrank('board', 'Eve'), 2)

    def test_workers_share_the_jobs_of_a_queue(self) -> None:
        done = []

        def work() -> None:
            while (job := self.client.brpop('jobs')[1]) != 'end':
                done.append(job)
        workers = [threading.Thread(target=work, daemon=True) for _ in range(4)]
        for worker in workers:
            worker.start()
        jobs = [f'job {i}' for i in range(100)]
        self.client.lpush('jobs', *jobs)
        self.client.lpush('jobs', *['end'] * len(workers))
        for worker in workers:
            worker.join(timeout=60)
        self.assertCountEqual(done, jobs)

    def test_all_keys_are_scanned_once(self) -> None:
        keys = [f'key{i}' for i in range(1000)]
        self.client.mset(dict.fromkeys(keys, 'x'))
        self.assertCountEqual(self.client.scan_iter('key*'), keys)

    def test_monitors_see_open_transactions(self) -> None:
        other = self.client.client()
        self.addCleanup(other.close)
        other.execute_command('MULTI')
        other.execute_command('GET', 'a')
        seen = [(each['flags'], each['multi']) for each in self.client.client_list()]
        self.assertCountEqual(seen, [('x', '1'), ('N', '-1')])

    def test_monitors_read_the_nodes_facts(self) -> None:
        self.client.mset({'a': 1, 'b': 2})
        self.client.expire('a', 1000)
        info = self.client.info()
        self.assertEqual((info['db0']['keys'], info['db0']['expires']), (2, 1))
        self.assertGreaterEqual(info['total_commands_processed'], 3)
        self.client.client_setname('monitor')
        self.assertEqual([each['name'] for each in self.client.client_list()], ['monitor'])
        self.assertEqual(self.client.client_info()['id'], self.client.client_id())
        self.assertEqual(info['connected_clients'], 1)
        self.assertGreater(info['used_memory_rss'], 1_000_000)
        self.assertEqual(info['used_memory'], sum(map(self.client.memory_usage, 'ab')))
        # The library would turn an id without letters into a number.
        self.assertRegex(self.node.call('INFO', 'server'), r'\nrun_id:[0-9a-f]{40}\r\n')
        self.assertEqual(info['cluster_enabled'], 0)
        self.assertEqual((info['loading'], info['role']), (0, 'master'))
        self.assertEqual(list(self.client.info('keyspace')), ['db0'])
        self.assertEqual(self.client.info('nosuch'), {})

    def test_hits_misses_and_expired_keys_are_counted(self) -> None:
        before = self.client.info('stats')
        self.client.set('a', 1)
        self.client.set('brief', 1, px=1)
        self.client.get('a')
        self.client.get('b')
        self.client.mget('a', 'b', 'c')
        self.client.hget('b', 'field')
        nodes.await_until('it expires', lambda: self.client.dbsize() == 1)
        after = self.client.info('stats')
        self.assertEqual([after[name] - before[name] for name in (
            'keyspace_hits', 'keyspace_misses', 'expired_keys')], [2, 4, 1])

    def test_redis_cli_speaks_resp3(self) -> None:
        done = subprocess.run(
            ['redis-cli', '-3', '-p', str(self.node.client_port), 'HELLO'],
            capture_output=True, text=True, timeout=20, check=True)
        self.assertIn('proto\n3', done.stdout.replace(' ', '\n'))


class WithoutHiredisTest(ClientLibraryTest):

    def setUp(self) -> None:
        super().setUp()
        pool = self.client.connection_pool
        name = 'PythonParser' if redis.VERSION < (5,) else '_RESP2Parser'
        pool.connection_kwargs['parser_class'] = getattr(redis.connection, name)


if __name__ == '__main__':
    unittest.main()
