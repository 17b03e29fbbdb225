"""Tests of the generator, and of what the runner counts as found."""

import signal
import unittest

from testing.mutants.mutate import mutate
from testing.mutants.run import Check, Runner

_STARTED = '[ RUN      ] a.one\n[       OK ] a.one (0 ms)\n[ RUN      ] all/a.two/0\n'
_PASSED = (0, _STARTED + '[       OK ] all/a.two/0 (0 ms)\n')
_FAILED = (1, _STARTED + '[  FAILED  ] all/a.two/0, where GetParam() = 1 (0 ms)\n')
_NO_TEST = (0, '[  PASSED  ] 0 tests.\n')
_TIMEOUT = (None, '')


class MutateTest(unittest.TestCase):
    def test_one_copy_has_all_mutants_each_with_its_own_switch(self):
        copy = mutate('a.cc', 'f(x, y);', {'b': [['y', 'y + BUG']], 'a': [['x', 'BUG ? y : x']]})
        self.assertTrue(copy.endswith('#line 1 "a.cc"\nf(bug_a ? y : x, y + bug_b);'), copy)
        self.assertIn('bug_a = is_chosen_mutant("a")', copy)

    def test_an_edit_that_does_not_fit_is_refused(self):
        for edits, why in (([['z', 'BUG']], '0 times'), ([['x', 'BUG']], '2 times'),
                           ([['y', 'DEBUG']], 'does not depend'),
                           ([['x, y', 'BUG'], ['y)', 'BUG']], 'overlaps')):
            with self.subTest(why), self.assertRaisesRegex(ValueError, why):
                mutate('a.cc', 'f(x, x, y);', {'a': edits})


def judge(named, rest=_PASSED, without_mutant=_PASSED, named_only=False):
    """The result for a mutant whose checks end in these ways."""
    class Scripted(Runner):
        def run(self, check, mutant):
            if not mutant:
                return without_mutant
            return rest if check.selection == '*' else named

    runner = Scripted({'core': {'files': ['a.cc']}}, 1, named_only)
    return runner.judge({'name': 'm', 'why': '', 'file': 'a.cc', 'checks': {'core': '*a.*'}})


class RunTest(unittest.TestCase):
    def test_a_failure_or_a_crash_in_any_test_finds_a_mutant(self):
        for result in (judge(_FAILED), judge((-signal.SIGABRT, _STARTED)), judge(_PASSED, _FAILED)):
            self.assertEqual((result.finders, result.errors), ([Check('core', 'all/a.two/0')], []))

    def test_nothing_else_does(self):
        for end in (_PASSED, _NO_TEST, _TIMEOUT, (-signal.SIGKILL, _STARTED),
                    (-signal.SIGABRT, ''), (1, 'unknown flag')):
            result = judge(end, end)
            self.assertEqual(result.finders, [], end)
            self.assertTrue(result.errors, end)

    def test_a_check_must_pass_without_a_mutant(self):
        for end in (_FAILED, _NO_TEST, _TIMEOUT):
            self.assertTrue(judge(_FAILED, without_mutant=end).errors, end)

    def test_in_ci_only_the_named_check_counts(self):
        self.assertFalse(judge(_FAILED, named_only=True).errors)
        self.assertTrue(judge(_PASSED, _FAILED, named_only=True).errors)

    def test_the_simulation_must_find_the_harm_too(self):
        check = Check('simulation', '--first=5 --redis')
        first = 'by all invariants: caught with seed 6: x\nby the harm alone: '
        self.assertIsNone(check.finder(1, first + 'NOT CAUGHT'))
        self.assertEqual(check.finder(0, first + 'caught with seed 9: y'),
                         Check('simulation', '--first=9 --seeds=1 --redis'))


if __name__ == '__main__':
    unittest.main()
