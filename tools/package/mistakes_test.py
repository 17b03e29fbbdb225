"""What both compilers and a start say about the mistakes in mistakes/."""

import glob
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from tools.package import local_tools

_CLANG = f'clang++-22 {os.environ["USE_GCC_LIBRARY"]}'
_FOLDER = 'tools/package/mistakes/'
_MAX_LINES_PER_ERROR = 50
_REFLECTION = ['-std=c++26', '-freflection']


def setUpModule():
    local_tools.prefer()


def _run(*words):
    return subprocess.run(words, capture_output=True, text=True, check=False)


def _flags(*kinds):
    """With these flags, Troupe's headers are system headers."""
    [path] = glob.glob('tools/package/library/lib/*/pkgconfig')
    return subprocess.check_output(['pkg-config', *kinds, 'troupe-core'], text=True,
                                   env={**os.environ, 'PKG_CONFIG_PATH': path}).split()


def _expected(file, kind):
    """The type and the words of each mistake that the file's comments announce."""
    found = re.findall(rf'^// {kind}: (.*)(?=\n(?://.*\n)*\w+ (\w+))',
                       pathlib.Path(_FOLDER, file).read_text(), re.MULTILINE)
    return [(name, words) for line, name in found for words in line.split('; ')]


class MistakesTest(unittest.TestCase):

    def assert_says_exactly(self, said, expected):
        for name, words in expected:
            self.assertTrue(
                any(name in one and re.search(words, one, re.DOTALL) for one in said),
                (name, words, said))
        self.assertEqual(len(said), len(expected), said)

    def assert_each_is_one_error_of_ours(self, file, others=()):
        expected = _expected(file, 'refused') + list(others)
        # g++ names the types some lines before the error.
        for compiler, error in (
                ('g++', r'(?:In instantiation of (?s:.*?))? error: .*'),
                (f'{_CLANG} -ferror-limit=0', r' error: .*')):
            with self.subTest(compiler):
                said = _run(*compiler.split(), '-fsyntax-only', '-w', _FOLDER + file,
                            *_flags('--cflags')).stderr
                self.assert_says_exactly(re.findall(error, said), expected)
                self.assertLess(said.count('\n'), _MAX_LINES_PER_ERROR * len(expected))

    def test_the_compiler_refuses_a_wrong_handler_task_or_workflow(self):
        self.assert_each_is_one_error_of_ours(
            'refused.cc', [('int', r'int ?\*[])]'), ('long double', 'cannot store')])

    def test_the_compiler_refuses_a_member_that_would_be_ignored(self):
        self.assert_each_is_one_error_of_ours('ignored.cc')

    def test_the_compiler_refuses_a_type_that_would_not_come_back(self):
        self.assert_each_is_one_error_of_ours('unstorable.cc', [
            ('basic_json', 'JSON document'), ('circular_buffer', 'only the elements'),
            ('multi_index', 'only the elements'),
            *((name, 'cannot store this type') for name in (
                'path', 'string_view', 'span', 'bitset', 'priority_queue', 'forward_list',
                'valarray', 'shared_ptr', '__int128'))])

    def test_the_compiler_names_the_member_of_a_plain_struct_that_cannot_work(self):
        for file in 'reflected.cc', 'reflected_alone.cc':
            said = _run('g++', '-fsyntax-only', '-w', _FOLDER + file, *_flags('--cflags'),
                        *_REFLECTION).stderr
            self.assert_says_exactly(re.findall(' error: .*', said), _expected(file, 'refused'))

    def test_a_program_with_two_descriptions_of_a_struct_does_not_start(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        compile_file = ('g++', _FOLDER + 'two_descriptions.cc', *_flags('--cflags'), *_REFLECTION)
        self.assert_compiles_silently(*compile_file, '-c', '-o', f'{folder}/plain.o')
        self.assert_compiles_silently(*compile_file, '-DWITH_INSPECT', f'{folder}/plain.o',
                                      '-o', f'{folder}/both', *_flags('--libs'))
        run = _run(f'{folder}/both')
        self.assertEqual(run.returncode, 2)
        self.assertIn('see different fields of point', run.stderr)

    def assert_compiles_silently(self, *command):
        # Debian 12's Abseil causes a #warning in g++ 16.
        run = _run(*command, '-Wall', '-Wextra', '-Wno-cpp', '-Wno-deprecated-declarations')
        self.assertEqual((run.returncode, run.stderr), (0, ''))

    def test_a_start_finds_the_other_mistakes_and_no_more(self):
        source = _FOLDER + 'compiled.cc'
        program = self.enterContext(tempfile.TemporaryDirectory()) + '/compiled'
        self.assert_compiles_silently('g++', '-fsyntax-only', source, *_flags('--cflags'))
        self.assert_compiles_silently(*_CLANG.split(), source, '-o', program,
                                      *_flags('--cflags', '--libs'))
        self.assert_says_exactly(re.findall('.+', _run(program).stdout),
                                 _expected('compiled.cc', 'at the start'))


if __name__ == '__main__':
    unittest.main()
