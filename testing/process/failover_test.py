"""Three nodes under load: their leader is killed again and again, and no acknowledged write is
lost."""

import time
import unittest

from testing.process import load, nodes

ROUNDS = 3
MAX_ROUNDS = 6


class FailoverTest(unittest.TestCase):

    def setUp(self):
        self.nodes = nodes.three_nodes(self)
        self.writers = []

    def test_leader_is_killed_under_load(self):
        # A busy machine may delay a failover now and then.
        in_time = []
        while sum(in_time) < ROUNDS and len(in_time) < MAX_ROUNDS:
            in_time.append(self.kill_leader_under_load(len(in_time)))
            load.check_writes(self, self.nodes, self.writers)
        self.assertEqual(sum(in_time), ROUNDS, f'writes resumed in time: {in_time}')
        # The same check after a restart of all nodes from their disks.
        for node in self.nodes:
            self.assertEqual(node.stop()[0], 0, node.log())
        for node in self.nodes:
            node.start()
        nodes.await_leader(self.nodes)
        nodes.await_same_log(self, self.nodes)
        load.check_writes(self, self.nodes, self.writers)

    def kill_leader_under_load(self, number):
        """Returns whether writes resumed in time."""
        leader = nodes.await_leader(self.nodes)
        running = load.Load(f'round{number}', self.nodes)
        self.writers += running.writers
        start = time.monotonic()
        nodes.await_until('a second of load', lambda: time.monotonic() > start + 1)

        killed = time.monotonic()
        leader.kill()
        first = nodes.await_until('a write after the leader was killed',
                                  lambda: running.acks_between(killed, time.monotonic()))[0]
        # How slow this machine is right now, measured while all nodes run.
        slack = running.longest_silence(start, killed)
        resumed = first - killed
        print(f'round {number}: {len(running.acks_between(start, killed))} writes in a second, '
              f'writing again after {resumed:.3f} s, slack {slack:.3f} s', flush=True)
        allowed = 3 * nodes.ELECTION_TIMEOUT_MAX * nodes.ALLOWANCE + slack

        leader.start()
        nodes.await_until('the restarted node serves', lambda: leader.status()['leader_id'])
        seen = time.monotonic()
        nodes.await_until('writes with all three',
                          lambda: running.acks_between(seen, time.monotonic()))
        running.finish()
        nodes.await_same_log(self, self.nodes)
        return resumed < allowed


if __name__ == '__main__':
    unittest.main()
