"""Half a minute of faults leaves a linearizable history. TROUPE_SEED chooses them."""

import os
import random
import unittest

from testing.faults import run
from testing.faults.history import Kind, Operation, Outcome
from testing.process import partitions

SEED = int(os.environ.get('TROUPE_SEED', random.randrange(1_000_000)))


class FaultsTest(unittest.TestCase):

    def test_the_history_is_linearizable(self):
        result = run.run(run.Options(SEED, duration=30))
        self.assertTrue(result.passed, f'to repeat the faults: --test_env=TROUPE_SEED={SEED}')

    def test_only_operations_that_succeeded_count_as_progress(self):
        ops = [Operation(Kind.WRITE, 0, 1, node=1),
               Operation(Kind.CAS, 0, 1, expected='a', found='b', node=1),
               Operation(Kind.READ, 0, 1, mode='lease', node=1),
               Operation(Kind.READ, 0, 1, Outcome.REFUSED, mode='follower', node=2),
               Operation(Kind.CAS, 0, 1, Outcome.UNKNOWN, node=2)]
        self.assertEqual(run.shortages(ops * run.MIN_SUCCESSES, ('lease', 'follower'), (1, 2)),
                         ['cas', 'follower read', 'node 2'])
        self.assertIn('write', run.shortages(ops * (run.MIN_SUCCESSES - 1), (), ()))


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
