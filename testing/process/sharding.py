"""Lets Bazel's `shard_count` divide the cases of a test. A long test that starts late would
otherwise keep the whole run waiting."""

import os
import pathlib
import unittest


def load_tests(_loader: unittest.TestLoader, classes: unittest.TestSuite,
               _pattern: str | None) -> unittest.TestSuite:
    """unittest calls this if the test's module has it under that name."""
    if 'TEST_SHARD_STATUS_FILE' not in os.environ:
        return classes
    pathlib.Path(os.environ['TEST_SHARD_STATUS_FILE']).touch()
    cases = [case for suite in classes if isinstance(suite, unittest.TestSuite) for case in suite]
    first, step = int(os.environ['TEST_SHARD_INDEX']), int(os.environ['TEST_TOTAL_SHARDS'])
    return unittest.TestSuite(cases[first::step])
