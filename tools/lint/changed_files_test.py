"""Which files clang-tidy reads after a change."""

import contextlib
import pathlib
import subprocess
import tempfile
import unittest
from unittest import mock

from tools.lint import changed_files

TEXTS = {
    'a/inner.h': '',
    'a/outer.h': '#include "inner.h"\n',
    'a/lone.h': '',
    'a/older.h': '',
    'a/older.cc': '#include "a/inner.h"\n',
    'testing/fuzz/unread.cc': '#include "a/inner.h"\n',
    'a/small.cc': '#include "a/outer.h"\n',
    'a/large.cc': '#include "a/outer.h"\n#include "a/older.h"\n',
}
OLDER = {'a/older.cc', 'a/older.h'}


def read_after(*changed):
    return changed_files.files_to_read(set(changed), TEXTS, OLDER)


def git(*words):
    subprocess.run(['git', '-c', 'user.name=a', '-c', 'user.email=a@example.org', *words],
                   check=True, capture_output=True)


def write(files):
    for name, text in files.items():
        pathlib.Path(name).parent.mkdir(parents=True, exist_ok=True)
        pathlib.Path(name).write_text(text, encoding='utf-8')


class ChangedFilesTest(unittest.TestCase):

    def test_only_changed_cpp_files_are_read(self):
        self.assertEqual(read_after('a/large.cc', 'a/removed.cc', 'README.md'), {'a/large.cc'})

    def test_a_changed_header_is_read_with_the_smallest_new_source_that_includes_it(self):
        self.assertEqual(read_after('a/inner.h'), {'a/inner.h', 'a/small.cc'})
        self.assertIn('a/small.cc', read_after('a/inner.h', 'a/older.cc'))

    def test_a_source_that_clang_tidy_never_reads_stands_for_no_header(self):
        self.assertIn('a/small.cc', read_after('a/inner.h', 'testing/fuzz/unread.cc'))

    def test_a_header_needs_no_second_source(self):
        self.assertEqual(read_after('a/inner.h', 'a/large.cc'), {'a/inner.h', 'a/large.cc'})

    def test_a_lone_or_older_header_needs_no_source(self):
        self.assertEqual(read_after('a/lone.h', 'a/older.h'), {'a/lone.h', 'a/older.h'})

    def test_no_choice_is_made_after_a_change_of_the_rules(self):
        with (mock.patch.multiple(changed_files, listed_in=lambda _: OLDER,
                                  changed_since=lambda *_: {'tools/lint/clang_tidy.yaml'}),
              self.assertRaisesRegex(SystemExit, 'rules have changed: tools/lint/clang_tidy.yaml')):
            changed_files.main('HEAD')

    def test_a_file_counts_as_changed_if_it_differs_is_untracked_or_is_no_longer_older(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        older = '"""Older files."""\n\nOLDER_FILES = [\n    "kept.cc",\n    "promoted.cc",\n]\n'
        write({'tools/lint/older_files.bzl': older, 'kept.cc': '', 'promoted.cc': '',
               'committed.cc': '', 'edited.cc': ''})
        git('init')
        git('add', '.')
        git('commit', '-m', 'release')
        write({'committed.cc': 'int a;'})
        git('commit', '-am', 'later')
        write({'edited.cc': 'int b;', 'untracked.cc': ''})
        changed = changed_files.changed_since('HEAD~', {'kept.cc'})
        self.assertEqual({path for path in changed if path.endswith('.cc')},
                         {'committed.cc', 'edited.cc', 'untracked.cc', 'promoted.cc'})


if __name__ == '__main__':
    unittest.main()
