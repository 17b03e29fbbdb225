"""SIGTERM ends a node soon, whatever others do not take from it."""

import signal
import socket
import unittest

from testing.process import ctl, nodes

MIB = 1 << 20
# The node gives others two election timeouts to take what it has for them. The rest is for a busy
# machine.
MOST_SECONDS = (2 * nodes.PATIENT_ELECTION_TIMEOUT_MAX + 3) * nodes.ALLOWANCE


class StopTest(unittest.TestCase):

    def setUp(self):
        self.nodes = nodes.three_nodes(self, *nodes.PATIENT)
        self.leader = nodes.await_leader(self.nodes)
        self.client = self.leader.connect()
        self.addCleanup(self.client.close)

    def stop(self):
        code, seconds = self.leader.stop()
        print(f'{self.id()}: {seconds:.3f} s', flush=True)
        self.assertEqual(code, 0, self.leader.log())
        self.assertLess(seconds, MOST_SECONDS)

    def test_after_a_backup(self):
        code, _, why = ctl.run(self.leader.raft_port, 'backup', f'{nodes.make_dir()}/backup')
        self.assertEqual(code, ctl.DONE, why)
        self.stop()

    def test_client_that_stopped_reading(self):
        self.client.call('SET', 'large', 'x' * MIB)
        with socket.socket() as lazy:
            # The answers stay with the node, not in the buffers of the connection.
            lazy.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8 << 10)
            lazy.connect(('127.0.0.1', self.leader.client_port))
            lazy.settimeout(20)
            # The answers are a gigabyte. When the first one arrives, the node has more to send.
            lazy.sendall(b'GET large\r\n' * 1000)
            self.assertEqual(lazy.recv(1), b'$')
            self.stop()

    def test_frozen_follower(self):
        follower = next(node for node in self.nodes if node is not self.leader)
        follower.signal(signal.SIGSTOP)
        # That is more than the buffers of a connection take.
        self.assertEqual(self.client.call('SET', 'large', 'x' * 12 * MIB), 'OK')
        number = str(self.nodes.index(follower) + 1)

        def is_on_its_way():
            return self.leader.status()['replication'][number]['in_flight_bytes'] > MIB
        nodes.await_until('the value is on its way to the frozen follower', is_on_its_way)
        self.stop()


if __name__ == '__main__':
    unittest.main()
