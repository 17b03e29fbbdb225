"""Which Bazel tools/bazel runs, and with which tests. A copy of it runs, with programs that say
their name and arguments as Bazels."""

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

    def outcome_of(self, command):
        """The exit code, the command that Bazel got, and the lines on stderr."""
        run = subprocess.run(['tools/bazel', *command.split()], cwd=self.clone, text=True,
                             timeout=60, capture_output=True)
        return run.returncode, ' '.join(run.stdout.split()[1:]), run.stderr.splitlines()

    def test_the_whole_tree_means_the_usual_tests_and_one_line_names_the_others(self):
        code, command, (note,) = self.outcome_of('--output_base x test --jobs 2 -- //... -//a/...')
        self.assertEqual((code, command),
                         (3, '--output_base x test --config=usual --jobs 2 -- //... -//a/...'))
        self.assertRegex(note, r'left out .*\.ci/run.*testing/long_checks\.sh')

    def test_a_command_that_chooses_its_tests_gets_all_of_them(self):
        for command in ('test //a/...', 'test //... //a:b', 'test --config=asan //...',
                        'test --config asan //...', 'test --test_tag_filters= //...',
                        'test //... a:b', 'test //... a/...', 'build //...'):
            self.assertEqual(self.outcome_of(command), (3, command, []))

    def test_a_config_of_the_user_is_a_choice_too(self):
        self.write('.bazelrc.user', 'test --config=caf1\n')
        self.assertEqual(self.outcome_of('test //...'), (3, 'test //...', []))

    def test_bazel_ends_when_the_script_is_killed(self):
        waiting = self.write('waiting', '#!/bin/sh\necho started\nexec sleep 600\n')
        script = subprocess.Popen(['tools/bazel', 'test', '//...'], cwd=self.clone,
                                  env={'PATH': os.environ['PATH'], 'TROUPE_BAZEL': waiting},
                                  stdout=subprocess.PIPE)
        self.assertEqual(script.stdout.readline(), b'started\n')
        script.kill()
        # The pipe closes only when its last writer has ended.
        self.assertEqual(script.communicate(timeout=60)[0], b'')

    def test_bazelisk_has_nothing_to_download(self):
        with open('.bazelversion', encoding='utf-8') as file:
            self.assertEqual(file.readline().strip(), _DEBIANS)


if __name__ == '__main__':
    unittest.main()
