"""Networks that fall apart under load: into two halves, in one direction only, into a ring or a
bridge, or again and again. Nothing that was acknowledged is lost, and soon after it is whole again
there is a leader.

TROUPE_ROUNDS sets how often each kind is tried (1), TROUPE_SEED which nodes it meets."""

import itertools
import os
import random
import time
import unittest
from collections.abc import Callable

from testing.process import load, nodes, partitions
from testing.process.partitions import Cut, bridge, deaf, halves, ring, unheard

ROUNDS = int(os.environ.get('TROUPE_ROUNDS', 1))
SEED = int(os.environ.get('TROUPE_SEED', time.time_ns() % 1_000_000))

MOST_TIMEOUTS = 3
SECONDS = 2.0
FLAPS = 20


class PartitionsTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls) -> None:
        print(f'To repeat it: tools/bazel test //testing/process:partitions_test '
              f'--test_env=TROUPE_SEED={SEED} --test_env=TROUPE_ROUNDS={ROUNDS}', flush=True)

    def setUp(self) -> None:
        self.dice = random.Random(SEED)

    def suffer(self, count: int, *kinds: Callable[[list[int]], Cut]) -> None:
        """Partitions a cluster in each of these ways, and the last time with links that flap."""
        router, cluster = partitions.cluster(self, count)
        clients = load.Load('load', cluster)
        self.addCleanup(clients.finish)  # or after a failure they write to the next test's cluster
        hosts = list(range(1, count + 1))
        for _, kind in itertools.product(range(ROUNDS), (*kinds, None)):
            for _ in range(1 if kind else FLAPS):
                self.dice.shuffle(hosts)
                router.cut(kind(hosts) if kind else self.dice.choice(kinds)(hosts))
                self.wait(SECONDS if kind else SECONDS / FLAPS)
            router.cut(())
            self.check_leader(kind.__name__ if kind else 'flapping', cluster, clients)
        clients.finish()
        nodes.await_same_log(self, cluster)
        load.check_writes(self, cluster, clients.writers)

    def wait(self, seconds: float) -> None:
        start = time.monotonic()
        nodes.await_until('some time', lambda: time.monotonic() > start + seconds)

    def check_leader(self, what: str, cluster: list[nodes.Node], clients: load.Load) -> None:
        healed = time.monotonic()
        nodes.await_leader(cluster)
        led = time.monotonic() - healed
        nodes.await_until('a write', lambda: clients.acks_between(healed, time.monotonic()))
        print(f'{what}: a leader after {led:.2f} s, a write after '
              f'{time.monotonic() - healed:.2f} s', flush=True)
        if ROUNDS > 1:  # many_partitions_test, which has the machine to itself
            self.assertLess(led, MOST_TIMEOUTS * nodes.ELECTION_TIMEOUT_MAX * nodes.ALLOWANCE, what)

    def test_three_nodes(self) -> None:
        self.suffer(3, halves, bridge, unheard, deaf)

    def test_five_nodes(self) -> None:
        self.suffer(5, halves, bridge, ring, unheard, deaf)


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
