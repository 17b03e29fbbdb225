"""One node with no flags but its ports: it serves, ends, and still has all acknowledged writes."""

import os
import resource
import socket
import unittest

from testing.process import nodes, resp


class OneNodeTest(unittest.TestCase):

    def setUp(self):
        self.node = nodes.one_node(self)

    def test_serves_and_ends_promptly(self):
        self.node.start()
        self.assertEqual(self.node.call('PING'), 'PONG')
        self.assertEqual(self.node.call('SET', 'greeting', 'hello'), 'OK')
        self.assertEqual(self.node.call('GET', 'greeting'), 'hello')
        status = self.node.status()
        self.assertEqual(status['committed_membership'], status['membership'])
        self.assertEqual([self.node.call('INCR', 'visits') for _ in range(3)], [1, 2, 3])
        idle = self.node.connect()
        self.addCleanup(idle.close)
        code, seconds = self.node.stop()
        self.assertEqual(code, 0, self.node.log())
        self.assertLess(seconds, 2 * nodes.ALLOWANCE)

        self.node.start()
        self.assertEqual(self.node.call('GET', 'greeting'), 'hello')
        self.assertEqual(self.node.call('INCR', 'visits'), 4)

    def test_says_how_much_room_its_files_take(self):
        self.node.start()
        self.assertEqual(self.node.call('SET', 'k', 'v'), 'OK')

        def looked():
            disk = self.node.status().get('disk', {})
            return disk if disk.get('sync_ms') else None
        disk = nodes.await_until('a look at the disk after a sync', looked)
        self.assertGreaterEqual(disk['log_bytes'], 1 << 20)
        self.assertGreater(disk['free_bytes'], 0)
        self.assertGreaterEqual(disk['longest_sync_ms'], disk['sync_ms'])
        self.assertTrue(disk['takes_writes'])
        self.node.await_said('disk of', 'log ', 'free ', 'writes are accepted')

    def test_memory_of_large_values_goes_back_to_the_system(self):
        self.node.start()
        for n in range(40):
            self.node.call('SETRANGE', f'key-{n}', (12 << 20) - n * 100_000, 'x')
        full = self.node.resident_bytes()
        self.assertGreater(full, 400 << 20)
        # The values that stay lie between the others.
        self.assertEqual(self.node.call('DEL', *(f'key-{n}' for n in range(40) if n % 4)), 30)
        # A snapshot that is being written still holds the deleted values.
        nodes.await_until('less memory',
                          lambda: self.node.resident_bytes() < 0.4 * full * nodes.ALLOWANCE, 60)

    def test_says_how_to_use_it(self):
        self.node.start()
        self.assertIn(f'redis-cli -h 127.0.0.1 -p {self.node.client_port} set', self.node.log())
        self.assertIn('--cluster=', self.node.log())

    def test_sizes_and_switches_reach_it(self):
        self.node.flags += ['--max_pending_bytes=1']
        self.node.start()
        with self.assertRaisesRegex(resp.Error, '^BUSY'):
            self.node.call_once('SET', 'greeting', 'hello')
        self.node.stop()
        # Otherwise the node would resume leading, or win an election at once.
        self.node.flags += ['--elections=false', '--leader_restore=false']
        self.node.start()
        with self.assertRaisesRegex(resp.Error, '^NOLEADER'):
            self.node.call_once('GET', 'greeting')

    def test_listens_elsewhere_than_the_others_are_told(self):
        self.node.start()
        self.node.stop()
        told = f'127.0.0.1:{nodes.free_ports()}'
        self.node.flags += [f'--raft_address={told}', f'--listen_address=127.0.0.1:{self.node.raft_port}']
        self.node.start()
        socket.create_connection(('127.0.0.1', self.node.raft_port)).close()
        # The cluster still knows the earlier address.
        self.node.await_said(f'not at {told}')

    def test_all_acknowledged_survives_sigkill(self):
        for attempt in range(3):
            self.node.start()
            connection = self.node.connect()
            keys = [(f'{attempt}-{i}', f'v{i}') for i in range(300)]
            replies = connection.pipeline([('SET', *pair) for pair in keys])
            self.assertEqual(set(replies), {'OK'})
            # These commands are under way when the node dies: each may have taken effect or not.
            for i in range(300):
                connection.send(b'INCR under-way\r\n')
            self.node.kill()
            connection.close()
            self.node.start()
            values = self.node.call('MGET', *(key for key, _ in keys))
            self.assertEqual(values, [value for _, value in keys])
            self.assertLessEqual(int(self.node.call('GET', 'under-way') or 0), 300 * (attempt + 1))
            self.assertEqual(self.node.stop()[0], 0)

    def test_a_client_that_sends_far_ahead_is_answered_to_the_end(self):
        """The node stops reading when it is too far ahead, and continues, again and again."""
        self.node.start()
        client = self.node.connect()
        self.addCleanup(client.close)
        large = resp.encode(['MSET', *(word for i in range(100) for word in (i, bytes(1000)))])
        ahead, rounds = 16, 800
        for sent in range(rounds):
            client.send(large)
            if sent >= ahead:
                self.assertEqual(client.read(), 'OK')
        for _ in range(ahead):
            self.assertEqual(client.read(), 'OK')

    def test_a_bound_on_the_size_of_files_ends_it_as_a_full_disk_does(self):
        self.node.start()
        resource.prlimit(self.node.process.pid, resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))
        writer = self.node.connect()
        self.addCleanup(writer.close)
        writer.send(resp.encode(['SET', 'k', 'x' * (2 << 20)]))
        self.assertEqual(self.node.process.wait(timeout=20), 1, self.node.log())
        self.assertIn('File too large', self.node.log())


class LocalClusterTest(unittest.TestCase):

    def test_three_nodes_in_one_process_serve_on_three_ports(self):
        raft, client = nodes.free_ports(3), nodes.free_ports(3)
        node = nodes.Node([f'--raft_address=127.0.0.1:{raft}',
                           f'--client_address=127.0.0.1:{client}', '--local_cluster=3'], client)
        self.addCleanup(node.kill)
        node.start()
        for i in range(3):
            node.client_port = client + i
            self.assertEqual(node.call('INCR', 'n'), i + 1)
        self.assertEqual(os.listdir(f'{node.directory}/.local/share/troupe'), ['cluster-of-3'])
        self.assertEqual(sorted(node.status()['membership']['addresses']), ['1', '2', '3'])
        self.assertEqual(node.stop()[0], 0)
        node.start()
        self.assertEqual(node.call('GET', 'n'), '3')


if __name__ == '__main__':
    unittest.main()
