"""What both compilers and the log say about the mistakes in mistakes/."""

import glob
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from tools.package import local_tools

_REFUSED = 'tools/package/mistakes/refused.cc'
_WARNED = 'tools/package/mistakes/warned.cc'
_MAX_LINES_PER_ERROR = 50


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
    found = re.findall(rf'^// (?:{kind}): (.*)(?=\n(?://.*\n)*\w+ (\w+))',
                       pathlib.Path(file).read_text(), re.MULTILINE)
    return [(name, words) for line, name in found for words in line.split('; ')]


class MistakesTest(unittest.TestCase):

    def assert_says_exactly(self, said, expected):
        for name, words in expected:
            self.assertTrue(any(name in one and re.search(words, one) for one in said),
                            (name, words, said))
        self.assertEqual(len(said), len(expected), said)

    def test_each_refused_mistake_is_one_error_of_ours(self):
        expected = _expected(_REFUSED, 'refused') + [
            ('int', r'int ?\*[])]'), ('long double', 'cannot store')]
        # g++ names the types some lines before the error.
        for compiler, error in (
                ('g++', r'(?:In instantiation of (?s:.*?))? error: .*'),
                ('clang++-19 -ferror-limit=0', r' error: .*')):
            with self.subTest(compiler):
                said = _run(*compiler.split(), '-fsyntax-only', '-w', _REFUSED,
                            *_flags('--cflags')).stderr
                self.assert_says_exactly(re.findall(error, said), expected)
                self.assertLess(said.count('\n'), _MAX_LINES_PER_ERROR * len(expected))

    def assert_only_warns(self, *command):
        # Debian 12's Abseil causes a #warning in g++ 16.
        run = _run(*command, '-Wall', '-Wextra', '-Werror', '-Wno-cpp',
                   '-Wno-deprecated-declarations', '-Wno-unused-result')
        self.assertEqual(run.returncode, 0, run.stderr)
        self.assert_says_exactly(re.findall(' warning: .*', run.stderr),
                                 _expected(_WARNED, 'warned'))

    def test_a_mistake_that_compiles_is_a_warning_and_a_line_in_the_log(self):
        program = self.enterContext(tempfile.TemporaryDirectory()) + '/warned'
        self.assert_only_warns('g++', '-fsyntax-only', _WARNED, *_flags('--cflags'))
        self.assert_only_warns('clang++-19', _WARNED, '-o', program, *_flags('--cflags', '--libs'))
        self.assert_says_exactly(re.findall(r'^W\d.*', _run(program).stderr, re.MULTILINE),
                                 _expected(_WARNED, 'warned|logged'))


if __name__ == '__main__':
    unittest.main()
