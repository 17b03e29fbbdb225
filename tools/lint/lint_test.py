"""Runs every check, and clang-format, over the source tree that this test was built from."""

import os
import re
import subprocess
import sys
import unittest

from tools.lint import caf_names, checks
from tools.lint.source_tree import ROOT, listed_in, read, source_files
from tools.lint.versions import skip_unless_as_in_ci


def misformatted(paths):
    """Files that clang-format would change, each as path:line of the first place."""
    if not paths:
        return []
    run = subprocess.run(['clang-format', '--dry-run', '-Werror', *paths],
                         cwd=ROOT, capture_output=True, check=False, text=True)
    places = dict(reversed(re.findall(r'^(.+?):(\d+):\d+: error:', run.stderr, re.MULTILINE)))
    # A failure of any other kind (a broken .clang-format, say) speaks for itself.
    return sorted(map(':'.join, places.items())) or ([run.stderr] if run.returncode else [])


class LintTest(unittest.TestCase):
    longMessage = False  # our messages say it all

    @classmethod
    def setUpClass(cls):
        cls.files = source_files()

    def test_sees_the_tree(self):
        # An empty list would pass everything below.
        self.assertIn('tools/lint/lint_test.py', self.files)

    def test_every_file_passes_every_check(self):
        found = [
            f'{path}:{line}: {message}' for path in self.files for check in checks.FILE_CHECKS
            for line, message in check(path, read(path))
        ]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_new_files_use_no_operators_as_statements(self):
        older = listed_in('tools/lint/older_files.bzl')
        new = [path for path in self.files if path not in older]
        found = [f'{path}:{line}: {message}' for path in new
                 for line, message in checks.operators_are_no_statements(path, read(path))]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_long_files_and_large_classes_are_named_and_pass(self):
        for path in self.files:
            for check in checks.HINTS:
                for line, hint in check(path, read(path)):
                    print(f'{path}:{line}: hint: {hint}')

    def test_nothing_outside_the_compatibility_folder_depends_on_the_version_of_caf(self):
        texts = {path: read(path) for path in self.files}
        found = [f'{path}:{line}: {problem}'
                 for check in (caf_names.only_common_names, caf_names.messages_have_type_ids)
                 for path, line, problem in check(texts)]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_no_two_folders_include_each_other(self):
        found = list(checks.folder_cycles({path: read(path) for path in self.files}))
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_public_headers_include_each_other_by_relative_path(self):
        texts = {path: read(path) for path in self.files}
        found = [f'{path}:{line}: {problem}' for path, line, problem
                 in checks.public_includes(texts, listed_in('proto/include/headers.bzl'))]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_clang_tidy_reads_every_new_header(self):
        lone = checks.lone_headers({path: read(path) for path in self.files},
                                   listed_in('tools/lint/older_files.bzl'))
        self.assertEqual(listed_in('tools/lint/lone_headers.bzl'), lone,
                         f'tools/lint/lone_headers.bzl must list exactly {sorted(lone)}')

    def test_every_folder_has_a_readme(self):
        missing = list(checks.folders_without_readme(self.files))
        self.assertFalse(missing, f'without README.md: {", ".join(missing)}')

    def test_files_that_are_compiled_as_one_keep_their_names_apart(self):
        texts = {path: read(path) for path in self.files}
        found = [f'{path}:{line}: {problem}' for path, line, problem in checks.joined_names(texts)]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_no_type_is_defined_twice(self):
        texts = {path: read(path) for path in self.files}
        found = [f'{path}:{line}: {why}' for path, line, why in checks.types_defined_twice(texts)]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_scenarios_are_explained_and_their_tests_exist(self):
        texts = {path: read(path) for path in self.files}
        found = [f'{path}:{line}: {problem}' for path, line, problem in checks.scenarios(texts)]
        self.assertFalse(found, '\n' + '\n'.join(found))

    def test_cpp_is_formatted(self):
        skip_unless_as_in_ci('clang-format')
        found = misformatted([path for path in self.files if checks.is_cpp(path)])
        self.assertFalse(found, '\n'.join(['', *found, 'bazel run //tools/lint:fix puts it right']))

    def test_formatting_is_noticed(self):
        bad = os.path.join(os.environ.get('TEST_TMPDIR', '.'), 'bad.cc')
        with open(bad, 'w', encoding='utf-8') as file:
            file.write('int  f( ){return 1 ;}\n')
        self.assertEqual(misformatted([bad]), [f'{bad}:1'])


if __name__ == '__main__':
    unittest.main(argv=sys.argv[:1])
