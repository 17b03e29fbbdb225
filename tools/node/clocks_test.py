"""A real node on a machine whose clock is wrong, is set, or is suspended."""

import os
import pathlib
import time
import unittest

from testing.process import clocks, ctl, nodes

HOUR = 3600


class ClocksTest(unittest.TestCase):

    def setUp(self):
        self.node = self.with_fake_clock(nodes.one_node(self))

    def with_fake_clock(self, node):
        node.wrapper = ('env', f'LD_PRELOAD={os.path.abspath("tools/node/libfake_clock.so")}',
                        clocks.with_option('ASAN_OPTIONS', 'verify_asan_link_order=0'))
        return node

    def set_clock(self, suspended=0, wrong_by=0):
        new = pathlib.Path(self.node.directory, 'new')
        new.write_text(f'{suspended} {wrong_by}\n')
        new.rename(f'{self.node.directory}/clock')

    def assert_dates_are_right(self, node):
        before = int(time.time())
        self.assertEqual(node.call('SET', 'token', 'v', 'EXAT', before + 600), 'OK')
        self.assertEqual(node.call('EXPIRETIME', 'token'), before + 600)
        left, told = node.call('TTL', 'token'), int(node.call('TIME')[0])
        self.assertTrue(before - 2 <= told <= time.time() + 2, told - before)
        self.assertTrue(before + 598 - time.time() <= left <= 602, left)
        self.assertEqual(node.call('SET', 'short', 'lived', 'PX', 100), 'OK')
        nodes.await_until('it expires', lambda: node.call('GET', 'short') is None)

    def start_with_a_fast_clock(self):
        self.set_clock(wrong_by=HOUR)
        self.assertEqual(self.node.start().call('SET', 'lock', 'me', 'EX', HOUR // 2), 'OK')
        self.set_clock()

    def test_dates_are_right_once_a_fast_clock_is_set_right_and_after_a_restart(self):
        self.start_with_a_fast_clock()
        self.node.await_said("ahead of the members' clocks")
        self.assertIn('s ahead of the clocks', ctl.do(self.node, 'status'))
        self.assert_dates_are_right(self.node)
        self.node.kill()
        self.assert_dates_are_right(self.node.start())
        self.assertTrue(0 < self.node.call('TTL', 'lock') <= HOUR // 2)

    def test_dates_are_right_in_a_cluster_that_is_restored_from_such_a_state(self):
        self.start_with_a_fast_clock()
        backup = f'{self.node.directory}/backup'
        ctl.do(self.node, 'backup', backup)
        for machine in 'memory', 'rocksdb':
            new = nodes.one_node(self)
            new.flags += [f'--data_dir={new.directory}/data', f'--machine={machine}']
            done = ctl.pipe('restore', backup, f'{new.directory}/data',
                            f'1=127.0.0.1:{new.raft_port}')
            self.assertEqual(done.returncode, 0, done.stderr)
            # No write has brought the time of the state into the log.
            self.assertIsNone(new.start().call('GET', 'nothing'))
            new.kill()
            self.assert_dates_are_right(new.start())

    def test_a_slow_clock_that_is_set_right_is_reported_and_a_restart_corrects_the_time(self):
        self.set_clock(wrong_by=-HOUR)
        self.assertEqual(self.node.start().call('SET', 'lock', 'me', 'EX', HOUR // 2), 'OK')
        self.set_clock()
        self.node.await_said('its clock differs from the cluster time by 3600 s')
        self.assertEqual(self.node.status()['clock_skew_s'], HOUR)
        self.assertEqual(self.node.call('GET', 'lock'), 'me')
        self.node.stop()
        self.assert_dates_are_right(self.node.start())

    def test_keys_expire_while_the_machine_is_suspended(self):
        self.node.start()
        for key, seconds in ('short', HOUR // 2), ('long', 2 * HOUR):
            self.assertEqual(self.node.call('SET', key, 'v', 'EX', seconds), 'OK')
        self.set_clock(suspended=HOUR)
        self.assertEqual(self.node.call('READ', 'lease', 'MGET', 'short', 'long'), [None, 'v'])
        self.assertTrue(HOUR - 60 < self.node.call('TTL', 'long') <= HOUR)


if __name__ == '__main__':
    unittest.main()
