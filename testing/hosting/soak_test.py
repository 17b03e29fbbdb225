"""The memory of hosts levels off under calls, timers, moves, and clients that come and go.

TROUPE_MINUTES is the duration."""

import itertools
import json
import os
import statistics
import time
import unittest

from testing.hosting import depots
from testing.process import ctl

GROUPS = 8
MINUTES = int(os.environ.get('TROUPE_MINUTES', '30'))
# By default these logs would grow for many hours, and with them what a move has to buffer.
SNAPSHOTS = '--troupe.snapshot-after-entries=5000', '--troupe.keep-entries=1000'


class SoakTest(unittest.TestCase):

    def move(self, group):
        """Moves one replica to the host that has none."""
        members = ctl.do(self.hosts[0], f'--group={group}', '--json', 'members')
        voters = json.loads(members)['addresses']
        free, = {'1', '2', '3', '4'} - voters.keys()
        leaving = next(number for number in self.turns if number in voters)
        code, _, said = ctl.run(self.hosts[0].raft_port, 'move-replica', group, leaving, free,
                                timeout=60)
        self.assertEqual(code, ctl.DONE, said)

    def test_memory_levels_off(self):
        self.hosts = depots.three_hosts(self, GROUPS, *SNAPSHOTS)
        self.hosts.append(depots.Host(self, 4, self.hosts[0].raft_port, *SNAPSHOTS).start())
        self.turns = itertools.cycle('234')  # host 1 keeps its replicas for the whole run
        groups = itertools.cycle(f'g{n}' for n in range(GROUPS))
        began, samples = time.monotonic(), []
        while len(samples) < MINUTES:
            client = depots.Client(self, self.hosts[0], GROUPS).start()
            client.ask('load 100')
            client.await_progress(20 * GROUPS)
            self.move(next(groups))
            client.await_progress(20 * GROUPS)
            self.assertEqual(client.counts()[1], 0)
            client.end() if len(samples) % 2 else client.kill()
            if time.monotonic() - began >= 60 * (len(samples) + 1):
                samples.append([host.metric('process_resident_memory_bytes') / 2**20
                                for host in self.hosts])
                print(f'minute {len(samples)}:', *(f'{mib:.1f}' for mib in samples[-1]), 'MiB',
                      flush=True)
        third = MINUTES // 3
        for history in zip(*samples):
            self.assertLess(statistics.median(history[-third:]),
                            1.1 * statistics.median(history[-2 * third:-third]))


if __name__ == '__main__':
    unittest.main()
