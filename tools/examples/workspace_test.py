"""The workspaces that the manual shows build a program against a clone of this tree, and run it.

With Debian's Bazel through WORKSPACE, or with a later one through MODULE.bazel (README.md).
"""

import glob
import os
import platform
import re
import shutil
import subprocess
import unittest

# Bazel links a test's data to the source tree, so the file's real path leads there.
_CLONE = os.path.dirname(os.path.realpath('WORKSPACE'))
_VERSION = next((version for version in '79' if f'BAZEL_{version}' in os.environ), '4')
_BAZEL = os.environ.get(f'BAZEL_{_VERSION}', 'bazel')
_LIBRARIES = os.environ.get('LIBRARIES')

# The modules that Bazel 7.7 itself asks its registry for. The test has no network, so each gets a
# stand-in with only what a C++ build loads.
_MODULES = ['apple_support', 'buildozer', 'platforms', 'protobuf', 'rules_cc', 'rules_java',
            'rules_license', 'rules_proto', 'rules_python', 'zlib']
_STAND_INS = {
    'platforms/host/BUILD': 'load(":constraints.bzl", "HOST_CONSTRAINTS")\n'
                            'platform(name = "host", constraint_values = HOST_CONSTRAINTS,'
                            ' visibility = ["//visibility:public"])',
    'platforms/host/constraints.bzl':
        f'HOST_CONSTRAINTS = ["@platforms//os:linux", "@platforms//cpu:{platform.machine()}"]',
    'rules_cc/cc/BUILD': '',
    'rules_cc/cc/built_in.bzl': 'common, info = cc_common, CcInfo',
    'rules_cc/cc/defs.bzl':
        'load(":built_in.bzl", "common", "info")\ncc_common, CcInfo = common, info\n' +
        '\n'.join(f'cc_{rule} = native.cc_{rule}'
                  for rule in ['binary', 'library', 'test', 'toolchain', 'toolchain_suite']),
    'rules_python/python/BUILD': '',
    'rules_python/python/defs.bzl': 'py_binary = native.py_binary\npy_test = native.py_test',
}
# Bazel's default WORKSPACE and its coverage tool would be downloads too.
_NO_DOWNLOADS = ('--repository_disable_download --noenable_workspace'
                 ' --coverage_report_generator=@bazel_tools//tools/test:coverage_support')

# Like the registry's Abseil, this one does not offer <absl/…> by itself. Its headers are at the
# root, where the quoted form finds them.
_OWN_LIBRARIES = '''
load("@rules_cc//cc:defs.bzl", "cc_library")
package(default_visibility = ["//visibility:public"])
cc_library(name = "abseil", hdrs = glob(["absl/**"]), linkopts = {abseil})
cc_library(name = "protobuf", hdrs = glob(["protobuf_headers/**"]), linkopts = {protobuf},
           includes = ["protobuf_headers"], deps = [":abseil"])
exports_files(["protoc"])
'''

_SAME_NAMES = {
    'storage/log_storage.h': 'struct own_storage {};',
    'proto/wire.proto': 'syntax = "proto3"; message OwnMessage {}',
    'names.cc': '''
#include <troupe/storage/log_storage.h>
#include <troupe/storage/memory_storage.h>
#include "proto/wire.pb.h"
#include "storage/log_storage.h"
#include "storage/memory_storage.h"
own_storage storage;
int main() {
  auto* pool = OwnMessage::descriptor()->file()->pool();
  return pool->FindFileByName("troupe/proto/wire.proto") ? 0 : 1;
}''',
    'BUILD.bazel': '''
cc_binary(name = "names", srcs = ["names.cc", "storage/log_storage.h"],
          linkopts = ["-Wl,-u,descriptor_table_troupe_2fproto_2fwire_2eproto"],
          deps = [":wire", "@troupe//proto:wire_cc_proto", "@troupe//storage:memory_storage"])''',
}
_WIRE_BY_BUILT_IN_RULES = '''
proto_library(name = "wire_proto", srcs = ["proto/wire.proto"])
cc_proto_library(name = "wire", deps = [":wire_proto"])
'''
_WIRE_BY_PROTOC = '''
load("@rules_cc//cc:defs.bzl", wire_library = "cc_library")
genrule(name = "wire_proto", srcs = ["proto/wire.proto"],
        outs = ["proto/wire.pb.cc", "proto/wire.pb.h"], tools = ["@troupe//third_party:protoc"],
        cmd = "$(execpath @troupe//third_party:protoc) --cpp_out=$(RULEDIR) $<")
wire_library(name = "wire", srcs = ["proto/wire.pb.cc"], hdrs = ["proto/wire.pb.h"],
             deps = ["@troupe//third_party:protobuf"])
'''


def append(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'a', encoding='utf-8') as file:
        file.write(f'{text}\n')


class WorkspaceTest(unittest.TestCase):

    def setUp(self):
        self.folder = f'{os.environ["TEST_TMPDIR"]}/{self.id()}'
        os.mkdir(self.folder)
        if _LIBRARIES:
            self.supply_libraries()
        shutil.copy('tools/examples/sum.cc', self.folder)
        with open(f'{_CLONE}/tools/docs/layers/embedding.md', encoding='utf-8') as page:
            shown = re.findall(r'<!-- file: (\S+)(?: for Bazel ([\w ]+))? -->\n```\w*\n(.*?)```',
                               page.read(), re.DOTALL)
        for name, versions, text in shown:
            if not versions or _VERSION in versions:
                append(f'{self.folder}/{name}', text.replace('/srv/troupe', _CLONE))
        # It may have a cache.
        append(f'{self.folder}/.bazelrc', f'try-import {_CLONE}/.bazelrc.user')
        if 'BAZELRC' in os.environ:
            append(f'{self.folder}/.bazelrc', f'import {os.environ["BAZELRC"]}')
        elif _VERSION == '7':
            self.stand_in_for_the_registry()

    def supply_libraries(self):
        os.mkdir(f'{self.folder}/protobuf_headers')
        for name in ['google', *glob.glob('utf8_*.h', root_dir=f'{_LIBRARIES}/include')]:
            os.symlink(f'{_LIBRARIES}/include/{name}', f'{self.folder}/protobuf_headers/{name}')
        os.symlink(f'{_LIBRARIES}/include/absl', f'{self.folder}/absl')
        os.symlink(f'{_LIBRARIES}/bin/protoc', f'{self.folder}/protoc')
        lib = f'{_LIBRARIES}/lib'
        append(f'{self.folder}/BUILD.bazel', _OWN_LIBRARIES.format(
            abseil=[f'-Wl,-rpath,{lib}', *glob.glob(f'{lib}/libabsl_*.so'),
                    *glob.glob(f'{lib}/libstdc++.so')],
            protobuf=[f'{lib}/libprotobuf.so', *glob.glob(f'{lib}/libutf8_*.so')]))
        for name in ['abseil', 'protobuf', 'protoc']:
            append(f'{self.folder}/.bazelrc', f'build --@troupe//third_party:with_{name}=//:{name}')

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
        return subprocess.check_output([_BAZEL, '--batch', *words], cwd=self.folder, text=True)

    def test_all_public_targets_pass_analysis(self):
        with open('tools/examples/public_targets', encoding='utf-8') as file:
            self.bazel('build', '--nobuild', *(f'@troupe{label}' for label in file.read().split()))

    def test_own_files_with_the_same_names_and_both_include_forms(self):
        for name, text in _SAME_NAMES.items():
            append(f'{self.folder}/{name}', text)
        append(f'{self.folder}/BUILD.bazel',
               _WIRE_BY_PROTOC if _LIBRARIES or _VERSION == '9' else _WIRE_BY_BUILT_IN_RULES)
        # The public targets that contain Troupe's schema take minutes to compile.
        self.bazel('run', '--nocheck_visibility', '//:names')

    def test_the_program_runs_also_as_a_test(self):
        self.assertIn('the sum is 42', self.bazel('run', '//:sum'))
        with open(f'{self.folder}/BUILD.bazel', encoding='utf-8') as file:
            as_test = file.read().replace('cc_binary', 'cc_test')
        with open(f'{self.folder}/BUILD.bazel', 'w', encoding='utf-8') as file:
            file.write(as_test)
        self.bazel('test', '//:sum')


if __name__ == '__main__':
    unittest.main()
