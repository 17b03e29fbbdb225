"""Programs build against the installed library without Bazel."""

import glob
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from testing.process import nodes
from tools.package import local_tools

_FILES = ('tools/examples/sum.cc', 'tools/examples/bank.cc', 'tools/examples/counter_test.cc',
          'tools/package/consumer/CMakeLists.txt')

_PLUGIN = {
    'proto/wire.proto': 'syntax = "proto3"; package shop; message Order {}',
    'storage/log_storage.h': 'struct audit_log {};',
    'plugin/plugin.cc': '''
#include <troupe/storage/on_disk.h>
#include "proto/wire.pb.cc"
#include "storage/log_storage.h"
#include "storage/memory_storage.h"
audit_log own;
extern "C" int begin() { return !troupe::storage::open_on_disk("data", troupe::node_id(1)).ok(); }
''',
}


def setUpModule():
    local_tools.prefer()


class LibraryTest(unittest.TestCase):

    def setUp(self):
        # Elsewhere than where it was made, as installed files are.
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.installed = self.folder / 'installed'
        shutil.copytree('tools/package/library', self.installed)
        for file in _FILES:
            shutil.copy(file, self.folder)

    def run_here(self, *words, **more):
        run = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=False,
                             **more)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        return run.stdout

    def assert_sum_runs_without_rocksdb(self):
        self.assertIn('the sum is 42', self.run_here('./sum', timeout=60))
        self.assertNotIn('rocksdb', self.run_here('readelf', '--dynamic', 'sum'))

    def pkg_config(self, name):
        [path] = glob.glob(f'{self.installed}/lib/*/pkgconfig')
        return self.run_here('pkg-config', '--cflags', '--libs', name,
                             env={**os.environ, 'PKG_CONFIG_PATH': path}).split()

    def test_with_cmake(self):
        self.run_here('cmake', '.', f'-DCMAKE_PREFIX_PATH={self.installed}')
        self.assertIn('librocksdb', self.run_here('cmake', '--build', '.', '--verbose'))
        self.assert_sum_runs_without_rocksdb()
        self.run_here('cmake', '.', '-DTROUPE_ROCKSDB=OFF')
        linked = self.run_here('cmake', '--build', '.', '--verbose')
        self.assertTrue('libtroupe.a' in linked and 'rocksdb' not in linked, linked)
        port = nodes.free_ports(1)
        bank = './bank', '--troupe.data-dir=data', f'--troupe.address=127.0.0.1:{port}'
        self.assertEqual(self.run_here(*bank, input='ann 5\nann 2\n', timeout=60), '5\n7\n')

    def test_no_symbol_clashes_with_the_boost_of_a_program(self):
        [library] = glob.glob(f'{self.installed}/lib/*/libtroupe.a')
        symbols = self.run_here('nm', '--extern-only', '--just-symbols', library).split()
        self.assertTrue(any('troupe_boost' in symbol for symbol in symbols))
        self.assertEqual([s for s in symbols if 'boost' in s and 'troupe_boost' not in s], [])

    def test_with_pkg_config(self):
        self.run_here('g++', '-c', 'sum.cc', *self.pkg_config('troupe'))
        self.assertNotIn('rocksdb', ' '.join(self.pkg_config('troupe-core')))
        for name in 'troupe', 'troupe-core':
            self.run_here('g++', 'sum.o', *self.pkg_config(name), '-o', 'sum')
            self.assert_sum_runs_without_rocksdb()

    def test_an_older_standard_or_gcc_is_refused_with_the_remedy(self):
        (self.folder / 'old.h').write_text(
            '#include <version>\n#undef _GLIBCXX_RELEASE\n#define _GLIBCXX_RELEASE 15\n')
        for option, remedy in ('-std=c++20', '-std=c..23'), ('-includeold.h', 'gcc.gnu.org'):
            run = subprocess.run(['g++', '-E', 'sum.cc', *self.pkg_config('troupe'), option],
                                 cwd=self.folder, capture_output=True, text=True, check=False)
            self.assertRegex(run.stderr, f'error: .*Troupe needs .*{remedy}')

    def test_a_shared_object_links_it_beside_files_with_the_same_names(self):
        for name, text in _PLUGIN.items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_text(text)
        self.run_here('protoc', '--cpp_out=.', 'proto/wire.proto')
        self.run_here('g++', '-shared', '-fPIC', '-oplugin.so', 'plugin/plugin.cc',
                      '-Wl,--whole-archive', *glob.glob(f'{self.installed}/lib/*/libtroupe.a'),
                      '-Wl,--no-whole-archive', *self.pkg_config('troupe'), '-I.')
        self.run_here('python3', '-c', 'import ctypes; exit(ctypes.CDLL("./plugin.so").begin())')

    def test_another_abseil_caf_protobuf_or_glog_is_refused_with_the_remedy(self):
        for header, macro, named in (
                ('absl/base/config.h', 'ABSL_LTS_RELEASE_VERSION', 'Abseil 99'),
                ('caf/config.hpp', 'CAF_VERSION_MAJOR', 'CAF 99'),
                ('google/protobuf/stubs/common.h', 'GOOGLE_PROTOBUF_VERSION', 'Protobuf 99'),
                ('glog/flags.h', 'ONLY_IN_GLOG_0_7', 'glog 0.7')):
            other = self.folder / macro
            (other / header).parent.mkdir(parents=True)
            (other / header).write_text(f'#define {macro} 99\n')
            run = subprocess.run(
                ['g++', '-fsyntax-only', '-xc++', '-', f'-I{other}', *self.pkg_config('troupe')],
                input='', capture_output=True, text=True, check=False)
            self.assertRegex(run.stderr, f'error: .* this program has .*{named}.* from source')

    def test_the_test_kit_is_installed(self):
        self.run_here('g++', 'counter_test.cc', *self.pkg_config('troupe'),
                      '-lgtest_main', '-lgtest')
        self.assertIn('[  PASSED  ] 1 test', self.run_here(
            './a.out', env={'TROUPE_SEED': '1'}, timeout=120))

    def test_an_optional_search_that_cannot_be_met_finds_nothing_and_goes_on(self):
        for before, wanted, is_found in (
                ('', '0.1...<99', True), ('', 'COMPONENTS troupe kit', True),
                ('', '0.1...0.4', False), ('', '99', False), ('', 'COMPONENTS nonsense', False),
                ('set(CAF_VERSION 99.0.0)', '', False)):
            (self.folder / 'CMakeLists.txt').write_text(
                f'cmake_minimum_required(VERSION 4.4)\nproject(host CXX)\n{before}\n'
                f'find_package(troupe {wanted} QUIET)\n'
                'if(troupe_FOUND OR TARGET troupe::troupe)\nmessage(STATUS "has Troupe")\nendif()')
            said = self.run_here('cmake', '.', f'-DCMAKE_PREFIX_PATH={self.installed}')
            self.assertEqual('has Troupe' in said, is_found, before + wanted)

    def test_cmake_refuses_another_caf_whichever_is_found_first(self):
        other = self.folder / 'other'
        other.mkdir()
        (other / 'CAFConfigVersion.cmake').write_text('set(PACKAGE_VERSION 1.99.0)')
        (other / 'CAFConfig.cmake').write_text(
            'if(NOT TARGET CAF::io)\nadd_library(CAF::core INTERFACE IMPORTED)\n'
            'add_library(CAF::io INTERFACE IMPORTED)\nendif()')
        for first, second in ('CAF', 'troupe'), ('troupe', 'CAF'):
            (self.folder / 'CMakeLists.txt').write_text(
                'cmake_minimum_required(VERSION 4.4)\nproject(host CXX)\n'
                f'find_package({first} REQUIRED)\nfind_package({second} REQUIRED)\n')
            run = subprocess.run(
                ['cmake', '.', f'-DCMAKE_PREFIX_PATH={self.installed}', f'-DCAF_DIR={other}'],
                cwd=self.folder, capture_output=True, text=True, check=False)
            self.assertNotEqual(run.returncode, 0, first)
            self.assertIn('but the project uses CAF 1.99.0', ' '.join(run.stderr.split()))


if __name__ == '__main__':
    unittest.main()
