"""Runs flake8 on every new Python file, and mypy on those that are no tests.

One run for all files takes a tenth of the time of a run for each.
"""

import os
import subprocess
import tempfile
import unittest

from tools.lint.source_tree import ROOT, listed_in, source_files
from tools.lint.versions import skip_unless_as_in_ci


def findings(folder, paths):
    sources = [path for path in paths if not path.endswith('_test.py')]
    commands = [['flake8', '--isolated', '--jobs=1', '--max-line-length=100', *paths]]
    if sources:
        commands.append(['mypy', '--config-file=', '--cache-dir=/dev/null',
                         '--explicit-package-bases', '--follow-imports=silent',
                         '--disallow-untyped-defs', '--no-error-summary', *sources])
    # Bazel's PYTHONPATH would show mypy a second copy of some modules.
    runs = [subprocess.run(command, cwd=folder, env={'PATH': os.environ['PATH']},
                           capture_output=True, check=False, text=True) for command in commands]
    return ''.join(run.stdout + run.stderr for run in runs if run.returncode)


class PythonTest(unittest.TestCase):
    longMessage = False

    def setUp(self):
        skip_unless_as_in_ci('flake8', 'mypy')

    def test_new_files_pass(self):
        older = listed_in('tools/lint/older_files.bzl')
        new = [path for path in source_files() if path.endswith('.py') and path not in older]
        self.assertIn('tools/lint/python_test.py', new)
        found = findings(ROOT, new)
        self.assertFalse(found, '\n' + found)

    def test_unused_imports_are_found_everywhere_and_bad_types_outside_tests(self):
        samples = {
            'unused.py': 'import os\n',
            'unused_test.py': 'import os\n',
            'untyped.py': 'def f(x):\n    return x\n',
            'untyped_test.py': 'def f(x):\n    return x\n',
            'wrong.py': 'def f() -> int:\n    return ""\n',
            'right.py': 'def f(x: int) -> int:\n    return x\n',
        }
        with tempfile.TemporaryDirectory(dir=os.environ.get('TEST_TMPDIR')) as folder:
            for name, text in samples.items():
                with open(f'{folder}/{name}', 'w', encoding='utf-8') as file:
                    file.write(text)
            found = findings(folder, list(samples))
        self.assertEqual({line.partition(':')[0] for line in found.splitlines()},
                         {'unused.py', 'unused_test.py', 'untyped.py', 'wrong.py'}, found)


if __name__ == '__main__':
    unittest.main()
