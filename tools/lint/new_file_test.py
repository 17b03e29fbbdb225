"""What a new file is refused for, and what not."""

import contextlib
import os
import subprocess
import tempfile
import unittest
from unittest import mock

from tools.lint import new_file

TOOLS = [os.path.abspath(f'tools/lint/{name}') for name in ('clang_tidy.yaml', 'own_code_only.so')]
OPTIONS = ['-xc++', '-std=c++23', os.environ['USE_GCC_LIBRARY']]
PRECOMPILED = [f'tools/lint/{name}_headers.pch' for name in ('base', 'test')]
MOVED_TWICE = '''
namespace std {
template <class T> T&& move(T& x) { return static_cast<T&&>(x); }
}
struct value { value(); value(value&&); };
void take(value);
void f(value v) { take(std::move(v)); take(std::move(v)); }
'''


class NewFileTest(unittest.TestCase):

    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get('TEST_TMPDIR'))
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def found(self, name, text):
        path = f'{self.folder}/{name}'
        with open(path, 'w', encoding='utf-8') as file:
            file.write(text)
        new = [path, f'{self.folder}/a.h']
        return new_file.clang_tidy(path, new, *TOOLS, OPTIONS, PRECOMPILED)[0]

    def test_cpp_is_held_to_clang_tidy(self):
        self.assertIn('bugprone-use-after-move', self.found('a.cc', MOVED_TWICE))
        self.assertIn('bugprone-use-after-move', self.found('a.h', MOVED_TWICE))
        self.assertEqual(self.found('a.cc', 'int f(int x) { return x; }\n'), '')

    def test_a_header_is_seen_with_its_source(self):
        self.found('a.h', MOVED_TWICE)
        self.found('b.h', MOVED_TWICE.replace('f(', 'g(').replace('move', 'shift'))
        self.assertIn('a.h:', self.found('a.cc', '#include "a.h"\n'))
        self.assertEqual(self.found('a.cc', '#include "b.h"\n'), '')

    def test_a_header_is_seen_that_is_found_from_the_root_of_the_tree(self):
        self.found('a.h', MOVED_TWICE)
        os.mkdir(f'{self.folder}/b')
        self.found('b/b.cc', '#include "a.h"\n')
        with contextlib.chdir(self.folder):
            found, _ = new_file.clang_tidy('b/b.cc', ['a.h'], *TOOLS, [*OPTIONS, '-iquote.'])
        self.assertIn('bugprone-use-after-move', found)

    def test_files_that_are_compiled_as_one_are_told_apart(self):
        path = f'{self.folder}/joined.cc'
        with open(path, 'w', encoding='utf-8') as file:
            file.write('#line 1 "older.cc"\nstruct a { a(int); };\n'
                       '#line 1 "new.cc"\n\nstruct b { b(int); };\n')
        found, _ = new_file.clang_tidy(path, ['new.cc'], *TOOLS, OPTIONS)
        self.assertIn('new.cc:2:', found)
        self.assertNotIn('older.cc', found)

    def test_a_file_may_not_rely_on_precompiled_headers_of_this_tree(self):
        self.assertIn("'node_id'", self.found('a.cc', 'node_id f();\n'))

    def test_a_redundant_initializer_is_refused_only_in_a_constructor(self):
        member = 'struct m { m(); };\n'
        self.assertEqual(self.found('a.cc', member + 'struct s { m x = {}; };\n'), '')
        self.assertIn('redundant-member-init',
                      self.found('a.cc', member + 'struct s {\n  s() : x() {}\n  m x;\n};\n'))

    def test_a_local_variable_may_hide_a_member_but_no_other_local_one(self):
        self.assertIn('shadows a local', self.found('a.cc', 'int f(int x) { { int x = 1; } }\n'))
        member = 'struct s { int x = 0; int f(int x) { return x; } };\n'
        self.assertEqual(self.found('a.cc', member), '')

    def test_a_template_is_checked_that_only_a_system_header_instantiates(self):
        self.assertIn('bugprone-integer-division', self.found('a.cc', (
            '#include <functional>\n'
            'std::function<double(int)> half = [](auto n) { return 1.0 * (n / 2); };\n')))

    def test_the_plugins_are_held_to_clang_tidy_although_no_cc_rule_builds_them(self):
        gcc = os.environ['USE_GCC_LIBRARY'].partition('=')[2]
        options = [*OPTIONS, '-isystem/usr/lib/llvm-22/include', f'-isystem{gcc}/plugin/include']
        for path in 'tools/lint/own_code_only.cc', 'third_party/precompiled/instantiate.cc':
            self.assertEqual(new_file.clang_tidy(path, [path], *TOOLS, options)[0], '')

    def test_clang_tidy_must_see_every_header(self):
        self.assertIn('file not found', self.found('a.cc', '#include "gone.h"\n'))

    def test_a_file_may_not_rely_on_precompiled_headers(self):
        self.assertIn("'set'", self.found('a.cc', '#include <cstddef>\nstd::set<int> f();\n'))

    def test_a_precompiled_header_is_used_only_for_a_file_that_includes_all_of_it(self):
        def chosen(text):
            with mock.patch.object(subprocess, 'run', wraps=subprocess.run) as run:
                found = self.found('a.cc', text)
            self.assertIn('google-explicit-constructor', found)
            self.assertNotIn('error', found)
            return [word for word in run.call_args.args[0] if word.endswith('.pch')]

        base = ''.join(f'#include <{name}>\n' for name in (
            'absl/status/statusor.h', 'chrono', 'functional', 'map', 'memory', 'span', 'vector'))
        gtest, code = '#include <gtest/gtest.h>\n', 'struct a { a(int); };\n'
        self.assertEqual(chosen(gtest + code), [])
        self.assertEqual(chosen(base + code), PRECOMPILED[:1])
        self.assertEqual(chosen(gtest + base + code), PRECOMPILED[1:])

    def test_files_that_it_has_read_are_known(self):
        self.found('a.h', 'int a();\n')
        self.found('b.h', '#include "a.h"\n')
        _, read = new_file.clang_tidy(f'{self.folder}/b.h', ['b.h'], *TOOLS, ['-xc++'])
        self.assertEqual(read, {f'{self.folder}/a.h', f'{self.folder}/b.h'})


if __name__ == '__main__':
    unittest.main()
