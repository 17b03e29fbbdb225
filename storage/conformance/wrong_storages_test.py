"""The conformance suite notices each mistake of wrong_storages.cc."""

import re
import subprocess
import unittest


def run_suite(*flags):
    # Without Bazel's variables, so that the expected failures are not reported as this test's.
    return subprocess.run(['storage/conformance/wrong_storages', *flags], env={}, timeout=120,
                          capture_output=True, text=True, errors='replace', check=False)


class WrongStoragesTest(unittest.TestCase):

    def test_only_the_storage_without_a_mistake_passes(self):
        mistakes = set(re.findall(r'^  \w+/(\w+)', run_suite('--gtest_list_tests').stdout, re.M))
        self.assertGreater(len(mistakes), 40)
        passed = [each for each in sorted(mistakes)
                  if run_suite(f'--gtest_filter=*/{each}', '--gtest_fail_fast').returncode == 0]
        self.assertEqual(passed, ['none'])


if __name__ == '__main__':
    unittest.main()
