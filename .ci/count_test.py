"""count.py on what GoogleTest and unittest really write."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

_SOME_SKIP = '''
class Sample(unittest.TestCase):
    def test_passes(self):
        print("skipped nothing", file=sys.stderr)

    def test_talks(self):
        """Has a description."""
        print("some output", file=sys.stderr)
        self.skipTest("it's late")

    @unittest.skip("there is no CMake")
    def test_with_cmake(self):
        pass
'''

_ALL_SKIP = '''
class Alone(unittest.TestCase):
    def test_it(self):
        self.skipTest("no disk")

class Whole(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        raise unittest.SkipTest("no kernel")

    def test_it(self):
        pass
'''

_PASS = '''
class Sample(unittest.TestCase):
    def test_passes(self):
        pass
'''


class CountTest(unittest.TestCase):

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.events = []

    def record(self, name, command, status='PASSED'):
        """Runs a test as Bazel would."""
        xml, log = self.folder / f'{name}.xml', self.folder / f'{name}.log'
        xml.write_text(f'<testsuites><testcase name="{name}" status="run"/></testsuites>')
        with open(log, 'wb') as out:
            subprocess.run(command, stdout=out, stderr=out, env={'XML_OUTPUT_FILE': str(xml)})
        files = [{'name': f'test{file.suffix}', 'uri': file.as_uri()} for file in (xml, log)]
        target = {'label': f'//:{name}'}
        self.events += [
            {'id': {'testResult': target}, 'testResult': {'testActionOutput': files}},
            {'id': {'testSummary': target}, 'testSummary': {'overallStatus': status}},
        ]

    def record_python(self, name, classes, options=('-v',), status='PASSED'):
        program = f'import sys, unittest\n{classes}\nunittest.main()'
        self.record(name, [sys.executable, '-c', program, *options], status)

    def count(self, bazel_code=0):
        events = self.folder / 'events'
        events.write_text(''.join(f'{json.dumps(event)}\n' for event in self.events))
        run = subprocess.run([sys.executable, '.ci/count.py', str(bazel_code), events],
                             text=True, stdout=subprocess.PIPE)
        return run.returncode, run.stdout.splitlines()

    def test_without_skips(self):
        self.record_python('py', _PASS)
        self.assertEqual(self.count(), (0, ['0 skipped', '1 passed, 0 failed']))

    def test_skips_of_googletest_are_named(self):
        self.record('cc', ['.ci/skipping'])
        code, (disabled, skipped, *numbers) = self.count()
        self.assertEqual(disabled, 'skipped: //:cc sample.DISABLED_is_off: disabled')
        self.assertRegex(skipped, r'^skipped: //:cc sample\.skips: .*there is no disk$')
        self.assertEqual((code, numbers), (0, ['2 skipped', '1 passed, 0 failed']))

    def test_skips_of_unittest_are_named(self):
        self.record_python('py', _SOME_SKIP)
        self.assertEqual(self.count(), (0, [
            "skipped: //:py Sample.test_talks: it's late",
            'skipped: //:py Sample.test_with_cmake: there is no CMake',
            '2 skipped',
            '1 passed, 0 failed',
        ]))

    def test_skips_without_names_are_counted(self):
        self.record_python('py', _SOME_SKIP, options=())
        self.assertEqual(self.count()[1][-2:], ['2 skipped', '1 passed, 0 failed'])

    def test_a_target_that_skips_everything_has_not_passed(self):
        self.record_python('all', _ALL_SKIP)
        self.record_python('other', _PASS)
        self.assertEqual(self.count(), (0, [
            'skipped: //:all Alone.test_it: no disk',
            'skipped: //:all Whole.setUpClass: no kernel',
            '2 skipped',
            '1 passed, 0 failed',
        ]))

    def test_a_failed_target_fails_the_run(self):
        self.record_python('py', _SOME_SKIP, status='FAILED')
        code, lines = self.count()
        self.assertEqual((code, lines[-2:]), (1, ['2 skipped', '1 passed, 1 failed']))

    def test_a_test_that_did_not_run_fails_unless_it_belongs_to_the_long_checks(self):
        self.record_python('py', _PASS)
        for tag, failed in ('long_checks', 0), ('ci', 1):
            self.events.append({'id': {'targetConfigured': {'label': f'//:{tag}'}},
                                'configured': {'testSize': 'SMALL', 'tag': [tag]}})
            self.assertEqual(self.count()[1][-1], f'1 passed, {failed} failed')

    def test_a_failed_build_or_no_test_fails_the_run(self):
        self.assertEqual(self.count(), (1, ['0 skipped', '0 passed, 1 failed']))
        self.record_python('py', _PASS)
        self.assertEqual(self.count(bazel_code=1), (1, ['0 skipped', '1 passed, 1 failed']))

    def test_bazel_has_unittest_name_its_cases(self):
        self.assertIn('-v', sys.argv)


if __name__ == '__main__':
    unittest.main()
