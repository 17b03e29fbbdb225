"""Runs an instrumented program, and prints the branch coverage of actors/core."""

import argparse
import collections
import functools
import json
import os
import pathlib
import subprocess
import sys
import tempfile
from typing import Any, Iterator, NamedTuple

_GOAL = 0.95
_ROOT = pathlib.Path(os.environ.get('BUILD_WORKSPACE_DIRECTORY', '.'))


class Branch(NamedTuple):
    file: str
    line: int
    column: int
    side: bool
    in_assertion: int  # which of its conditions, from 1; 0: it is in none


def measure(program: str) -> Any:
    """What llvm-cov exports for each file after one run."""
    with tempfile.TemporaryDirectory() as folder:
        raw, merged = f'{folder}/raw', f'{folder}/merged'
        subprocess.run([program, '--gtest_brief=1'], check=True,
                       env={**os.environ, 'LLVM_PROFILE_FILE': raw})
        if not os.path.exists(raw):
            sys.exit('the tests have counted nothing: run this with --config=coverage')
        subprocess.run(['llvm-profdata-22', 'merge', raw, '-o', merged], check=True)
        exported = subprocess.check_output(
            ['llvm-cov-22', 'export', program, f'--instr-profile={merged}', '--skip-functions',
             '--num-threads=1', '--ignore-filename-regex=_test.cc$'])
    return json.loads(exported)['data'][0]['files']


@functools.cache
def parts_of(file: str) -> list[tuple[int, str]]:
    """The files that `as_one` has joined into this one, each with the line before its first."""
    if '/as_one/' not in file:
        return [(0, os.path.normpath(file))]
    lines = (_ROOT / file).read_text(encoding='utf-8').splitlines()
    return [(number, line.split('"')[1]) for number, line in enumerate(lines, 1)
            if line.startswith('#line 1 ')]


def counts_in(file: Any) -> Iterator[tuple[Branch, int]]:
    # An exported condition starts with its line and column. Its counts are at 4 and 5.
    conditions = [(each, each, 0) for each in file['branches']]
    for macro in file['expansions']:
        if any(name.endswith('proto/check.h') for name in macro['filenames']):
            conditions += [(macro['source_region'], each, number)
                           for number, each in enumerate(macro['branches'], 1)]
    for (line, column, *_), condition, in_assertion in conditions:
        start, name = max(part for part in parts_of(file['filename']) if part[0] < line)
        for side, count in (True, condition[4]), (False, condition[5]):
            yield Branch(name, line - start, column, side, in_assertion), count


def print_share(name: str, taken: list[bool]) -> None:
    print(f'{name:34}{sum(taken):5} of {len(taken):4}{sum(taken) / len(taken):8.1%}')


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('program')
    parser.add_argument('--missed', action='store_true', help='list the branches not taken')
    options = parser.parse_args()

    taken: dict[Branch, bool] = collections.defaultdict(bool)
    for file in measure(options.program):
        for branch, count in counts_in(file):
            if branch.file.startswith('actors/core/'):
                taken[branch] |= count > 0
    plain = {branch: taken[branch] for branch in sorted(taken) if not branch.in_assertion}

    for branch in plain:
        if options.missed and not plain[branch]:
            print(f'{branch.file}:{branch.line}:{branch.column}: never {str(branch.side).lower()}')
    for name in sorted({branch.file for branch in plain}):
        print_share(name, [plain[branch] for branch in plain if branch.file == name])
    print_share('total', list(plain.values()))
    print_share('total with assertions', list(taken.values()))
    return 0 if sum(plain.values()) >= _GOAL * len(plain) else 1


if __name__ == '__main__':
    sys.exit(main())
