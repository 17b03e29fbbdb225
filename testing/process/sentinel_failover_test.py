"""Sentinels announce a new leader, and a node without one names no master."""

import signal
import unittest
from collections.abc import Callable

from testing.process import nodes, resp


class SentinelFailoverTest(unittest.TestCase):

    def setUp(self) -> None:
        self.cluster = nodes.three_nodes(self)
        self.sentinel_ports = {node: nodes.free_ports() for node in self.cluster}
        for node, port in self.sentinel_ports.items():
            node.stop()
            node.flags.append(f'--sentinel_port={port}')
            node.start()
        self.leader = nodes.await_leader(self.cluster)
        self.followers = [node for node in self.cluster if node is not self.leader]

    def connect(self, port: int) -> resp.Connection:
        connection = resp.Connection(port)
        self.addCleanup(connection.close)
        return connection

    def check_switch(self, fault: Callable[[], None]) -> None:
        plain = self.connect(self.followers[0].client_port)
        plain.call('SUBSCRIBE', '+switch-master')
        apart = self.connect(self.sentinel_ports[self.followers[1]])
        apart.call('PSUBSCRIBE', '*')
        self.leader.call('PUBLISH', 'application', 'not for the Sentinel port')
        for node in self.followers:
            nodes.await_until('a master', lambda node=node: node.call(
                'SENTINEL', 'get-master-addr-by-name', 'mymaster'))
        fault()
        ports = [str(node.client_port) for node in self.followers]
        for listener in plain, apart:
            *_, channel, payload = listener.read()
            while channel != '+switch-master' or payload.split()[-1] not in ports:
                self.assertNotEqual(channel, 'application')
                *_, channel, payload = listener.read()
            self.assertRegex(payload, r'^mymaster( 127\.0\.0\.1 \d+){2}$')

    def test_a_killed_leader_is_replaced(self) -> None:
        self.check_switch(self.leader.kill)

    def test_a_hung_leader_is_replaced(self) -> None:
        self.check_switch(lambda: self.leader.signal(signal.SIGSTOP))

    def check_alone(self, alone: nodes.Node) -> None:
        for node in self.cluster:
            if node is not alone:
                node.signal(signal.SIGSTOP)
        nodes.await_until('it names none', lambda: not alone.call(
            'SENTINEL', 'get-master-addr-by-name', 'mymaster'))
        self.assertEqual(alone.call('SENTINEL', 'masters'), [])
        self.assertEqual(alone.call('ROLE')[0], 'slave')
        self.assertRaisesRegex(resp.Error, '^NOQUORUM 1 ', alone.call, 'SENTINEL', 'ckquorum', 'm')

    def test_a_follower_that_is_alone_names_no_master(self) -> None:
        self.check_alone(self.followers[0])

    def test_a_leader_that_is_alone_names_no_master(self) -> None:
        self.check_alone(self.leader)

    def test_without_the_flag_all_are_masters_in_info_and_none_is_listed_as_a_replica(self) -> None:
        self.assertIn('role:master', self.followers[0].call('INFO'))
        self.assertEqual(self.leader.call('SENTINEL', 'replicas', 'mymaster'), [])

    def test_info_does_not_count_a_dead_follower(self) -> None:
        self.followers[0].kill()
        nodes.await_until('one is left', lambda: 'connected_slaves:1' in nodes.await_leader(
            [self.leader, self.followers[1]]).call('INFO'))

    def test_the_sentinel_port_is_only_a_sentinel(self) -> None:
        sentinel = self.connect(self.sentinel_ports[self.leader])
        self.assertIn('redis_mode:sentinel', sentinel.call('INFO'))
        self.assertIn('redis_mode:standalone', self.leader.call('INFO'))
        self.assertEqual(sentinel.call('ROLE'), ['sentinel', ['mymaster']])
        self.assertEqual(sentinel.call('CLIENT', 'TRACKING', 'ON', 'OPTIN'), 'OK')
        self.assertIn(f'run_id:{sentinel.call("SENTINEL", "myid")}\r', sentinel.call('INFO'))
        self.assertRaisesRegex(resp.Error, 'unknown command', sentinel.call, 'SET', 'k', 1)
        nodes.await_until('it lists the others with their Sentinel ports', lambda: {
            int(fields[5]) for fields in sentinel.call('SENTINEL', 'sentinels', 'mymaster')
        } == {self.sentinel_ports[node] for node in self.followers})


if __name__ == '__main__':
    unittest.main()
