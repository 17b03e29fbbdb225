"""The clock of the leader's machine is set while it serves."""

import time
import unittest

from testing.process import clocks, nodes

HOUR = 3600


class ClockTest(unittest.TestCase):

    def assert_time(self, node, offset):
        before = time.time()
        told = int(node.call('TIME')[0]) - offset
        self.assertTrue(before - 60 < told < time.time() + 60, f'{told - before} s off')

    def test_a_node_alone_takes_the_time_from_its_machine_when_it_starts(self):
        node = nodes.one_node(self)
        node.wrapper = clocks.wrapper()
        clocks.set_offset(node, HOUR)
        self.assert_time(node.start(), HOUR)

    def test_a_jump_of_an_hour_either_way_expires_nothing_early_or_late(self):
        cluster = nodes.several_nodes(self, 3, *nodes.PATIENT, wrapper=clocks.wrapper())
        leader = nodes.await_leader(cluster)
        self.assertEqual(leader.call('SET', 'lock', 'me', 'EX', HOUR // 2), 'OK')
        for offset in HOUR, -HOUR:
            clocks.set_offset(leader, offset)
            self.assertEqual(leader.call('SET', 'short', 'lived', 'PX', 200), 'OK')
            nodes.await_until('it expires', lambda: leader.call('GET', 'short') is None)
            self.assertEqual([node.call('GET', 'lock') for node in cluster], ['me'] * 3)
            self.assert_time(leader, 0)


if __name__ == '__main__':
    unittest.main()
