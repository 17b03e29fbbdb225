"""What can be checked of the CMake build without compiling the library (build_test.py does)."""

import json
import subprocess
import unittest

from tools.cmake.project import Project
from tools.lint.source_tree import ROOT
from tools.package import local_tools

_SUBDIRECTORY = f'add_subdirectory("{ROOT}/tools/cmake" troupe)'


def setUpModule():
    local_tools.prefer()


def compile_commands(project, *options):
    project.cmake('-B', 'build', '-DCMAKE_EXPORT_COMPILE_COMMANDS=ON', *options)
    commands = json.loads((project.folder / 'build/compile_commands.json').read_text())
    return {each['file'].rpartition('/')[2]: each for each in commands}


class ConfigureTest(unittest.TestCase):

    def test_program_library_and_ctl_find_their_headers_beside_files_of_the_same_names(self):
        commands = compile_commands(Project(self, _SUBDIRECTORY))
        units = ('bank.cc', 'unity_actors_protocol_log_log_join_cc_cxx.cxx',
                 'unity_tools_flags_address_cc_cxx.cxx')
        for unit in map(commands.get, units):
            done = subprocess.run(unit['command'] + ' -E', cwd=unit['directory'],
                                  shell=True, capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode, done.stderr), (0, ''))

    def test_condition_variables_wait_on_the_steady_clock_in_library_and_program(self):
        commands = compile_commands(Project(self, _SUBDIRECTORY))
        for unit in 'bank.cc', 'unity_proto_batch_cc_cxx.cxx':
            self.assertIn('-D_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT', commands[unit]['command'])

    def test_rocksdb_is_compiled_only_on_request(self):
        project = Project(self, _SUBDIRECTORY)
        self.assertNotIn('rocksdb', ' '.join(compile_commands(project)))
        self.assertIn('rocksdb', ' '.join(compile_commands(project, '-DTROUPE_WITH_ROCKSDB=ON')))

    def test_a_target_of_the_project_is_preferred_to_an_installed_library(self):
        own = ('add_library(glog INTERFACE)\nadd_library(glog::glog ALIAS glog)\n'
               'target_compile_definitions(glog INTERFACE OWN_GLOG)\n')
        commands = compile_commands(Project(self, own + _SUBDIRECTORY))
        self.assertIn('-DOWN_GLOG', commands['unity_proto_batch_cc_cxx.cxx']['command'])

    def test_a_library_that_the_project_adds_after_troupe_is_refused(self):
        own = '\nadd_library(status INTERFACE)\nadd_library(absl::status ALIAS status)\n'
        with self.assertRaisesRegex(AssertionError, r'absl::status from\s+the\s+system'):
            Project(self, _SUBDIRECTORY + own).cmake('-B', 'build')

    def test_the_very_file_of_caf_that_the_project_has_chosen_is_linked(self):
        project = Project(self, _SUBDIRECTORY)
        for module in 'core', 'io':
            project.append(f'libcaf_{module}.so', '')
            project.append(f'libcaf_{module}_static.a', '')
        project.cmake('-B', 'build', '-DCAF_INCLUDE_DIRS=/usr/include',
                      *(f'-DCAF_LIBRARY_{module.upper()}={project.folder}/libcaf_{module}_static.a'
                        for module in ('core', 'io')))
        link = (project.folder / 'build/CMakeFiles/bank.dir/link.txt').read_text()
        self.assertIn('libcaf_core_static.a', link)

    def test_a_wrong_caf_root_is_refused_although_the_system_has_a_caf(self):
        project = Project(self, _SUBDIRECTORY)
        with self.assertRaisesRegex(AssertionError, 'at CAF_ROOT'):
            project.cmake('-B', 'build', f'-DCAF_ROOT={project.folder}')

    def test_a_caf_without_down_handlers_is_refused_with_the_versions_that_work(self):
        own = ('add_library(caf INTERFACE)\n'
               'add_library(CAF::core ALIAS caf)\nadd_library(CAF::io ALIAS caf)\n'
               'target_include_directories(caf INTERFACE $<BUILD_INTERFACE:${CMAKE_SOURCE_DIR}>)\n')
        project = Project(self, own + _SUBDIRECTORY)
        project.append('caf/scheduled_actor.hpp', 'class scheduled_actor {};\n')
        with self.assertRaisesRegex(AssertionError, r'a\s+release\s+of\s+1.x\s+from\s+1.0.2'):
            project.cmake('-B', 'build')

    def test_an_older_gcc_is_refused_with_the_remedy(self):
        project = Project(self, _SUBDIRECTORY)
        project.append('old.h',
                       '#include <version>\n#undef _GLIBCXX_RELEASE\n#define _GLIBCXX_RELEASE 15\n')
        with self.assertRaisesRegex(AssertionError, r'(?s)needs GCC 16.*gcc.gnu.org'):
            project.cmake('-B', 'build', f'-DCMAKE_CXX_FLAGS=-include {project.folder}/old.h')

    def test_all_missing_libraries_are_named_at_once(self):
        hidden = [f'-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON' for name in ('absl', 'glog')]
        with self.assertRaisesRegex(AssertionError, r'libabsl-dev\)\s+glog'):
            Project(self, _SUBDIRECTORY).cmake('-B', 'build', *hidden)


if __name__ == '__main__':
    unittest.main()
