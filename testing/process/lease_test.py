"""Lease reads while the timeouts are changed one node at a time."""

import signal
import unittest

from testing.process import ctl, nodes


class LeaseTest(unittest.TestCase):

    def test_a_leader_with_longer_timeouts_relies_only_on_the_lease_of_its_followers(self):
        leader, *followers = nodes.three_nodes(self)
        leader.stop()
        leader.flags += ['--election_timeout_min=10s', '--election_timeout_max=20s']
        leader.start()
        ctl.do(leader, 'transfer', leader.number)
        leader.call('SET', 'k', 'v')
        self.assertEqual(ctl.do(leader, 'get', '--read=lease', 'k'), 'v\n')
        for node in followers:
            node.signal(signal.SIGSTOP)
        # The followers could elect another leader long before this one's own lease ends.
        nodes.await_until('the end of the lease', lambda: ctl.run(
            leader.raft_port, 'get', '--read=lease', 'k', timeout=0.3)[0] != ctl.DONE, seconds=10)


if __name__ == '__main__':
    unittest.main()
