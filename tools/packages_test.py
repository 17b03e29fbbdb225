"""Which packages tools/bazel installs. A copy of it runs on a pretended machine that has none."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

_NODE = pathlib.Path('tools/node_dependencies').read_text(encoding='utf-8')
_LIST = pathlib.Path('third_party/packages.txt').read_text(encoding='utf-8')
_ALL = {line.partition('=')[0] for line in _LIST.splitlines() if line[:1] not in ('', '#')}
_FOR_LINT = {'clang-22', 'clang-tidy-22', 'libclang-22-dev', 'llvm-22-dev'}
_FOR_TESTS = _ALL - _FOR_LINT - {'libclang-rt-22-dev', 'qemu-user'}


class PackagesTest(unittest.TestCase):

    def setUp(self):
        self.clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file in 'tools/bazel', 'third_party/packages.txt':
            (self.clone / file).parent.mkdir()
            shutil.copy(file, self.clone / file)
        self.program('dpkg-query', 'exit 1')
        self.program('sudo', 'exec "$@"')
        self.program('systemctl', '')
        self.program('apt-get', 'printf "%s\\n" "$@" >>installed')
        self.program('bazel', 'case "$*" in *query*) echo "$*" >asked; cat answer; exit 3;; esac')

    def program(self, name, text):
        (self.clone / name).write_text(f'#!/bin/sh\n{text}\n')
        (self.clone / name).chmod(0o755)

    def stderr_of(self, command):
        env = {'PATH': f'{self.clone}:{os.environ["PATH"]}', 'TROUPE_BAZEL': 'bazel'}
        return subprocess.run(['tools/bazel', *command.split()], cwd=self.clone, timeout=60,
                              check=True, env=env, stderr=subprocess.PIPE, text=True).stderr

    def installed_by(self, command, dependencies=''):
        (self.clone / 'answer').write_text(dependencies)
        (self.clone / 'installed').write_text('')
        self.stderr_of(command)
        return set((self.clone / 'installed').read_text().split()) & _ALL

    def test_a_node_gets_its_libraries_and_a_client_but_nothing_of_the_tests(self):
        installed = self.installed_by('run //tools:node -- --local_cluster=3', _NODE)
        self.assertLess({'bazel-bootstrap', 'lld-19', 'libcaf-dev', 'librocksdb-dev',
                         'protobuf-compiler', 'nlohmann-json3-dev', 'redis-tools'}, installed)
        self.assertFalse(installed & {'prometheus', 'systemd', 'libgtest-dev', 'libzmq3-dev',
                                      'clang-22', 'python3-redis'})

    def test_a_build_installs_nothing_that_only_a_run_needs(self):
        self.assertEqual(self.installed_by('run //tools:node', _NODE) -
                         self.installed_by('build //tools:node', _NODE), {'redis-tools'})
        self.assertNotIn('prometheus', self.installed_by('build //a', 'py_test rule //a:a\n'))

    def test_tests_get_all_packages_but_those_of_manual_commands(self):
        self.assertEqual(self.installed_by('--batch test //...'), _FOR_TESTS)
        self.assertEqual(self.installed_by('run //a', 'py_test rule //a:a\n'), _FOR_TESTS)
        self.assertIn('llvm-22-dev', self.installed_by('run --config=coverage //a'))

    def test_the_fuzzers_get_clang_and_its_runtime(self):
        self.assertEqual(self.installed_by('test --config=fuzz'),
                         _FOR_TESTS | {'clang-22', 'libclang-rt-22-dev'})

    def test_the_linters_are_installed_for_the_configs_that_run_them(self):
        for config in 'lint', 'ci':
            self.assertEqual(self.installed_by(f'test --config={config} //...'),
                             _FOR_TESTS | _FOR_LINT)

    def test_other_commands_need_only_bazel_and_the_linker(self):
        for command in 'clean', 'help test', '--batch help test', '--output_base test clean', '':
            installed = self.installed_by(command)
            self.assertIn('bazel-bootstrap', installed)
            self.assertFalse(installed & {'libcaf-dev', 'prometheus'})

    def test_only_a_version_that_neither_debian_has_is_warned_of(self):
        for version, warns in ('7.8.3-2', False), ('9.10.0-1+b1', False), ('10.1.3-1', True):
            self.program('dpkg-query', f'echo librocksdb-dev installed {version}')
            self.assertEqual('warning: librocksdb-dev' in self.stderr_of('clean'), warns, version)

    def test_a_config_may_need_a_package(self):
        for config in '--config=clang', '--config clang':
            self.assertIn('libclang-rt-22-dev', self.installed_by(f'build {config} //a'))
        self.assertNotIn('libclang-rt-22-dev', self.installed_by('build //a'))
        (self.clone / '.bazelrc.user').write_text('build --config=clang\n')
        self.assertIn('libclang-rt-22-dev', self.installed_by('build //a'))

    def test_the_query_has_the_startup_options_and_targets_but_no_argument_of_the_program(self):
        for command, targets in (('build --test_filter * //a -- //c -//d', "'//a' '//c'"),
                                 ('run //a -- --flag //...', "'//a'"),
                                 ('run -- //a //...', "'//a'")):
            self.installed_by(f'--output_base=x {command}')
            asked = (self.clone / 'asked').read_text()
            self.assertTrue(asked.startswith('--output_base=x query'), asked)
            self.assertTrue(asked.endswith(f'deps(set({targets}))\n'), asked)


if __name__ == '__main__':
    unittest.main()
