"""The clock of the leader's machine is set while it serves."""

import glob
import pathlib
import time
import unittest

from testing.process import nodes

HOUR = 3600


def set_clock(node, offset):
    """Lets the node's machine show so many seconds more than the true time."""
    new = pathlib.Path(node.directory, 'new')
    new.write_text(f'{offset:+}\n')
    new.rename(f'{node.directory}/.faketimerc')


class ClockTest(unittest.TestCase):

    def setUp(self):
        library, = glob.glob('/usr/lib/*/faketime/libfaketimeMT.so.1')
        self.wrapper = ('env', f'LD_PRELOAD={library}', 'FAKETIME_NO_CACHE=1',
                        'FAKETIME_DONT_FAKE_MONOTONIC=1', 'FAKETIME_FORCE_MONOTONIC_FIX=0')

    def assert_time(self, node, offset):
        before = time.time()
        told = int(node.call('TIME')[0]) - offset
        self.assertTrue(before - 60 < told < time.time() + 60, f'{told - before} s off')

    def test_a_node_alone_takes_the_time_from_its_machine_when_it_starts(self):
        node = nodes.one_node(self)
        node.wrapper = self.wrapper
        set_clock(node, HOUR)
        self.assert_time(node.start(), HOUR)

    def test_a_jump_of_an_hour_either_way_expires_nothing_early_or_late(self):
        cluster = nodes.several_nodes(self, 3, *nodes.PATIENT, wrapper=self.wrapper)
        leader = nodes.await_leader(cluster)
        self.assertEqual(leader.call('SET', 'lock', 'me', 'EX', HOUR // 2), 'OK')
        for offset in HOUR, -HOUR:
            set_clock(leader, offset)
            self.assertEqual(leader.call('SET', 'short', 'lived', 'PX', 200), 'OK')
            nodes.await_until('it expires', lambda: leader.call('GET', 'short') is None)
            self.assertEqual([node.call('GET', 'lock') for node in cluster], ['me'] * 3)
            self.assert_time(leader, 0)


if __name__ == '__main__':
    unittest.main()
