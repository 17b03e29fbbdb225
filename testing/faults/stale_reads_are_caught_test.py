"""The run can fail: it finds a violation when clients use stale reads."""

import unittest

from testing.faults import run
from testing.process import partitions


class StaleReadsTest(unittest.TestCase):

    def test_a_stale_read_is_reported(self):
        # On a slow machine a fault may end before any write has overtaken a node.
        results = (run.run(run.Options(seed, duration=0, stale_reads=True)) for seed in range(1, 6))
        result = next((result for result in results if not result.passed), None)
        self.assertIsNotNone(result, 'all runs passed')
        self.assertEqual(result.errors, [])
        self.assertIn('stale read', [op.label for op in result.violation])


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
