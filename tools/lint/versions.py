"""Each version of a formatter or linter finds other things, so only those of CI judge the tree."""

import re
import subprocess
import unittest

# Debian 12's. fix.sh has that of clang-format too.
_OF_CI = {'clang-format': '14.0', 'flake8': '5.0', 'mypy': '1.0'}


def skip_unless_as_in_ci(*programs: str) -> None:
    for program in programs:
        output = subprocess.check_output([program, '--version'], text=True)
        version = re.findall(r'\d+\.\d+', output)[0]
        if version != _OF_CI[program]:
            raise unittest.SkipTest(f'{program} is {version}, but CI has {_OF_CI[program]}')
