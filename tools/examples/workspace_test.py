"""The workspaces that the manual shows build a program against a clone of this tree, and run it.

With Debian's Bazel through WORKSPACE, or with the Bazel 7 that $BAZEL_7 names through MODULE.bazel.
"""

import os
import platform
import re
import shutil
import subprocess
import unittest

# Bazel links a test's data to the source tree, so the file's real path leads there.
_CLONE = os.path.dirname(os.path.realpath('WORKSPACE'))
_BAZEL_7 = os.environ.get('BAZEL_7')

# The modules that Bazel 7.7 itself asks its registry for. The test has no network, so each gets a
# stand-in with only what a C++ build loads. Troupe's own files load none of them.
_MODULES = ['apple_support', 'buildozer', 'platforms', 'protobuf', 'rules_cc', 'rules_java',
            'rules_license', 'rules_proto', 'rules_python', 'zlib']
_STAND_INS = {
    'platforms/host/BUILD': 'load(":constraints.bzl", "HOST_CONSTRAINTS")\n'
                            'platform(name = "host", constraint_values = HOST_CONSTRAINTS,'
                            ' visibility = ["//visibility:public"])',
    'platforms/host/constraints.bzl':
        f'HOST_CONSTRAINTS = ["@platforms//os:linux", "@platforms//cpu:{platform.machine()}"]',
    'rules_cc/cc/BUILD': '',
    'rules_cc/cc/defs.bzl':
        'cc_toolchain = native.cc_toolchain\ncc_toolchain_suite = native.cc_toolchain_suite',
    'rules_python/python/BUILD': '',
    'rules_python/python/defs.bzl': 'py_binary = native.py_binary\npy_test = native.py_test',
}
# Bazel's default WORKSPACE and its coverage tool would be downloads too.
_NO_DOWNLOADS = ('--repository_disable_download --noenable_workspace'
                 ' --coverage_report_generator=@bazel_tools//tools/test:coverage_support')


def append(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'a', encoding='utf-8') as file:
        file.write(f'{text}\n')


class WorkspaceTest(unittest.TestCase):

    def setUp(self):
        self.folder = f'{os.environ["TEST_TMPDIR"]}/{self.id()}'
        os.mkdir(self.folder)
        shutil.copy('tools/examples/sum.cc', self.folder)
        with open(f'{_CLONE}/tools/docs/embedding.md', encoding='utf-8') as page:
            shown = re.findall(r'<!-- file: (\S+)(?: for Bazel (\d))? -->\n```\w*\n(.*?)```',
                               page.read(), re.DOTALL)
        for name, version, text in shown:
            if version in ('', '7' if _BAZEL_7 else '4'):
                append(f'{self.folder}/{name}', text.replace('/srv/troupe', _CLONE))
        # It may have a cache.
        append(f'{self.folder}/.bazelrc', f'try-import {_CLONE}/.bazelrc.user')
        if _BAZEL_7:
            self.stand_in_for_the_registry()

    def stand_in_for_the_registry(self):
        modules = f'{self.folder}.modules'
        shutil.copytree('/usr/share/bazel/tools/platforms', f'{modules}/platforms')
        for name, text in _STAND_INS.items():
            append(f'{modules}/{name}', text)
        for name in _MODULES:
            append(f'{modules}/{name}/MODULE.bazel', f'module(name = "{name}")')
            append(f'{self.folder}/.bazelrc', f'common --override_module={name}={modules}/{name}')
        append(f'{self.folder}/.bazelrc', f'common --registry=file://{modules} {_NO_DOWNLOADS}')

    def bazel(self, *words):
        return subprocess.check_output([_BAZEL_7 or 'bazel', '--batch', *words], cwd=self.folder,
                                       text=True)

    def test_the_program_runs_also_as_a_test(self):
        self.assertIn('the sum is 42', self.bazel('run', '//:sum'))
        with open(f'{self.folder}/BUILD.bazel', encoding='utf-8') as file:
            as_test = file.read().replace('cc_binary', 'cc_test')
        with open(f'{self.folder}/BUILD.bazel', 'w', encoding='utf-8') as file:
            file.write(as_test)
        self.bazel('test', '//:sum')


if __name__ == '__main__':
    unittest.main()
