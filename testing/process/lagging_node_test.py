"""A follower that cannot follow tells the clients that wait for it, and a healthy one does not."""

import os
import signal
import time
import unittest

from testing.process import ctl, nodes, resp

ALL_KEYS = b'>2\r\n$10\r\ninvalidate\r\n_\r\n'


class LaggingNodeTest(unittest.TestCase):

    def start(self, *flags):
        cluster = nodes.three_nodes(self, *flags)
        leader = nodes.await_leader(cluster)
        return sorted(cluster, key=lambda node: node is not leader)

    def client(self, node, *commands):
        connection = resp.Connection(node.client_port)
        self.addCleanup(connection.close)
        for command in commands:
            connection.send(resp.encode(command.split()))
            self.assertNotEqual(connection.read_bytes()[:1], b'-')
        return connection

    def blocked(self, node, command):
        connection = self.client(node)
        connection.send(resp.encode(command.split()))
        return connection

    def test_while_it_receives_a_snapshot(self):
        leader, healthy, behind = self.start('--send_rate=64KiB', *nodes.PATIENT)
        behind.stop()
        for i in range(16):
            leader.call('SET', i, os.urandom(1 << 20))
        ctl.do(leader, 'snapshot', leader.number)
        ctl.do(leader, 'purge', leader.number, str(leader.status()['snapshot_index']))
        behind.start().call('GET', 'k')
        reader = self.blocked(healthy, 'XREAD BLOCK 0 STREAMS s $')
        nodes.await_until('it waits', lambda: 'blocked_clients:1' in healthy.call('INFO'))

        self.assertEqual(self.blocked(behind, 'BLPOP jobs 0').read().word, 'NOLEADER')
        self.assertRaises(ConnectionError, self.client(behind, 'SUBSCRIBE news').read)
        cache = self.client(behind, 'HELLO 3', 'CLIENT TRACKING ON')
        self.assertEqual(cache.read_bytes(), ALL_KEYS)
        cache.send(resp.encode(['SET', 'k', 1]))
        nodes.await_until('the reply', lambda: cache.read_bytes() == b'+OK\r\n')
        cache.send(resp.encode(['PING']))
        self.assertEqual(cache.read_bytes(), ALL_KEYS)

        self.client(leader).pipeline([('XADD', 's', 1, 'f', 'v'), ('DEL', 's')])
        self.assertEqual(reader.read(), [['s', [['1-0', ['f', 'v']]]]])

    def test_a_leader_that_is_cut_off_tells_caches_before_it_gives_up(self):
        leader, *others = self.start(*nodes.PATIENT)
        cache = self.client(leader, 'HELLO 3', 'CLIENT TRACKING ON', 'GET k')
        for node in others:
            node.signal(signal.SIGSTOP)
        cut_at = time.monotonic()
        self.assertEqual(cache.read_bytes(), ALL_KEYS)
        self.assertLess(time.monotonic() - cut_at, 2 * nodes.PATIENT_ELECTION_TIMEOUT_MAX)

    def test_without_a_leader_only_the_subscribers_of_the_sentinel_stay(self):
        *others, alone = self.start()
        news, events = (self.client(alone, f'SUBSCRIBE {c}') for c in ('news', '+switch-master'))
        worker = self.blocked(alone, 'BLPOP jobs 0')
        nodes.await_until('it waits', lambda: 'blocked_clients:1' in alone.call('INFO'))
        for node in others:
            node.signal(signal.SIGSTOP)
        self.assertEqual(worker.read().word, 'NOLEADER')
        self.assertRaises(ConnectionError, news.read)
        nodes.await_until('a reply', lambda: events.call('PING') == ['pong', ''])


if __name__ == '__main__':
    unittest.main()
