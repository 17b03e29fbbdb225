"""Clients that are configured for Redis Sentinel find the nodes, and WAIT tells the truth."""

import contextlib
import signal
import time
import unittest

import redis
import redis.backoff
import redis.retry

from testing.process import nodes


def address(node):
    return '127.0.0.1', node.client_port


class SentinelTest(unittest.TestCase):

    def setUp(self):
        self.cluster = nodes.three_nodes(self, '--master_names=jobs,cache',
                                         '--followers_as_replicas')
        self.leader = nodes.await_leader(self.cluster)
        self.followers = [node for node in self.cluster if node is not self.leader]

    def test_redis_py_finds_the_leader_and_another_node_when_that_dies(self):
        sentinel = redis.Sentinel(list(map(address, [self.leader, *self.followers])),
                                  min_other_sentinels=1)
        nodes.await_until('all are listed', lambda: set(sentinel.discover_slaves('jobs')) == set(
            map(address, self.followers)))
        self.assertEqual(sentinel.discover_master('cache'), address(self.leader))
        retry = redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 200)
        master = sentinel.master_for('jobs', retry_on_error=[redis.ConnectionError], retry=retry)
        self.assertEqual(master.incr('n'), 1)
        self.assertEqual(sentinel.slave_for('jobs').get('n'), b'1')
        self.leader.kill()
        self.assertEqual(master.get('n'), b'1')
        new = address(nodes.await_leader(self.followers))
        nodes.await_until('it is named', lambda: sentinel.discover_master('jobs') == new)

    def test_role_and_sentinel_agree_at_every_node_and_for_any_name(self):
        host, port = '127.0.0.1', self.leader.client_port
        for node in self.cluster:
            nodes.await_until('it names the leader', lambda node=node: node.call(
                'SENTINEL', 'get-master-addr-by-name', 'other') == [host, str(port)])
            nodes.await_until('it names the other two', lambda node=node: {
                int(fields[5]) for fields in node.call('SENTINEL', 'sentinels', 'other')
            } == {n.client_port for n in self.cluster if n is not node})
        self.assertEqual(self.leader.call('SENTINEL', 'master', 'other')[:2], ['name', 'other'])
        self.assertEqual(self.leader.call('ROLE')[0], 'master')
        nodes.await_until('it follows', lambda: self.followers[0].call('ROLE')[:4] == [
            'slave', host, port, 'connected'])

    def test_listed_replicas_say_that_they_are(self):
        self.assertIn('role:master', self.leader.call('INFO', 'replication'))
        for node in self.followers:
            nodes.await_until('INFO says it', lambda node=node: (
                f'role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:{self.leader.client_port}'
                in node.call('INFO')))
            nodes.await_until('HELLO says it', lambda node=node: 'replica' in node.call('HELLO'))

    def test_the_advertised_address_is_the_one_that_is_told(self):
        node = self.followers[0]
        node.stop()
        node.flags += ['--advertise_client_address=redis.example:6400']
        node.start()
        nodes.await_until('it is listed', lambda: ['name', 'redis.example:6400'] in [
            fields[:2] for fields in self.followers[1].call('SENTINEL', 'sentinels', 'jobs')])

    def test_wait_counts_only_the_replicas_that_have_the_write(self):
        asked, paused = self.followers
        with contextlib.closing(asked.connect()) as client:
            self.assertEqual(client.pipeline([('SET', 'k', 1), ('WAIT', 5, 0)]), ['OK', 2])
            paused.signal(signal.SIGSTOP)
            self.addCleanup(paused.signal, signal.SIGCONT)
            self.assertEqual(client.pipeline([('SET', 'k', 2), ('WAIT', 1, 0)]), ['OK', 1])
            began = time.monotonic()
            self.assertEqual(client.call('WAIT', 2, 300), 1)
            self.assertGreaterEqual(time.monotonic() - began, 0.3)
            self.assertEqual(client.call('WAITAOF', 1, 1, 0), [1, 1])
            paused.signal(signal.SIGCONT)
            self.assertEqual(client.call('WAITAOF', 1, 2, 0), [1, 2])
            self.assertEqual(client.call('WAIT', 2, 0), 2)


if __name__ == '__main__':
    unittest.main()
