"""A host at its limit of client processes."""

import os
import unittest

from testing.hosting import depots
from testing.process import ctl, nodes

# More than the usual limit of 1,024 open files. One process sends the heartbeats of all, so a busy
# machine cannot keep many more connected.
CLIENTS = int(os.environ.get('TROUPE_CLIENTS', '1200'))


class CrowdTest(unittest.TestCase):

    def test_a_host_serves_many_clients_refuses_more_and_has_room_for_its_peers(self):
        # On a busy machine, so many connections need longer timeouts, and cannot all open at once.
        first, second, _ = depots.three_hosts(self, 1, f'--troupe.max-clients={CLIENTS}',
                                              '--troupe.election-timeout=3s')
        crowd = depots.Client(self, first, 1).start()
        for size in range(200, CLIENTS + 1, 200):
            crowd.ask(f'crowd {size}')
            nodes.await_until(f'{size} clients',
                              lambda n=size: crowd.ask('connected') == str(n),
                              120 * nodes.ALLOWANCE)
        crowd.ask(f'crowd {CLIENTS + 10}')
        nodes.await_until('a refusal',
                          lambda: f'too many clients: the limit there is {CLIENTS}' in first.log(),
                          60 * nodes.ALLOWANCE)
        second.kill()
        second.start().await_ready()
        nodes.await_until('health', lambda: ctl.run(first.raft_port, 'health')[0] == ctl.DONE,
                          90 * nodes.ALLOWANCE)


if __name__ == '__main__':
    unittest.main()
