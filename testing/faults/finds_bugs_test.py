"""The run can fail: it finds a violation when clients use stale reads, or the node has a bug."""

import os
import unittest
from unittest import mock

from testing.faults import run
from testing.process import partitions

MUTATED_NODE = os.path.abspath('testing/mutants/node')


class FindsBugsTest(unittest.TestCase):

    def first_violation(self, **options):
        # A short run may miss the bug: its faults may end before a node falls behind.
        results = (run.run(run.Options(seed, duration=0, **options)) for seed in range(1, 31))
        result = next((result for result in results if result.violation), None)
        self.assertIsNotNone(result, 'no run found a violation')
        return result

    def test_a_stale_read_is_reported(self):
        result = self.first_violation(stale_reads=True)
        self.assertEqual(result.errors, [])
        self.assertIn('stale read', [op.label for op in result.violation])

    def test_a_mutant_is_reported(self):
        with mock.patch.dict(os.environ, TROUPE_MUTANT='vote_for_a_shorter_log'):
            self.first_violation(node=MUTATED_NODE)


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
