"""Which Bazel tools/bazel runs. A copy of it runs, with programs that say their name as Bazels."""

import os
import pathlib
import subprocess
import tempfile
import unittest

_DEBIANS = '/usr/bin/bazel-4'


class BazelTest(unittest.TestCase):

    def setUp(self):
        self.clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        # A package that is always there, so nothing is installed.
        self.write('third_party/packages.txt', 'dpkg=\n')
        script = pathlib.Path('tools/bazel').read_text(encoding='utf-8')
        self.write('tools/bazel', script.replace(_DEBIANS, self.fake('debian')))

    def write(self, name, text):
        path = self.clone / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding='utf-8')
        path.chmod(0o755)
        return str(path)

    def fake(self, name):
        return self.write(name, f'#!/bin/sh\nprintf "%s\\n" {name} "$@"\nexit 3\n')

    def assert_runs(self, name, launcher='tools/bazel', **env):
        run = subprocess.run([launcher, 'run', 'two words'], cwd=self.clone, text=True, timeout=60,
                             env={'PATH': os.environ['PATH'], **env}, stdout=subprocess.PIPE)
        self.assertEqual((run.returncode, run.stdout.splitlines()), (3, [name, 'run', 'two words']))

    def test_by_itself_it_runs_debians(self):
        self.assert_runs('debian')

    def test_the_choice_of_a_launcher_is_ignored(self):
        self.assert_runs('debian', BAZEL_REAL=self.fake('later'))

    def test_troupe_bazel_names_another(self):
        self.assert_runs('mine', BAZEL_REAL=self.fake('later'), TROUPE_BAZEL=self.fake('mine'))

    def test_debians_launcher_gets_past_bazelversion(self):
        self.write('WORKSPACE', '')
        self.write('.bazelversion', pathlib.Path('.bazelversion').read_text(encoding='utf-8'))
        self.assert_runs('debian', launcher='/usr/bin/bazel')

    def test_bazelisk_has_nothing_to_download(self):
        with open('.bazelversion', encoding='utf-8') as file:
            self.assertEqual(file.readline().strip(), _DEBIANS)


if __name__ == '__main__':
    unittest.main()
