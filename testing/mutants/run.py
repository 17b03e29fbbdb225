"""Runs mutants against their checks, and prints which check found each, and how fast."""

import argparse
import concurrent.futures
import dataclasses
import json
import os
import re
import resource
import signal
import subprocess
import sys
import time
from typing import Any

# A failed assertion, or undefined behaviour. Other signals come from outside.
_CRASHES = (signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV,
            signal.SIGTRAP)
# With these, a program that fails on purpose would report to Bazel in the name of this test.
_NOT_INHERITED = ('XML_OUTPUT_FILE', 'TEST_PREMATURE_EXIT_FILE')


@dataclasses.dataclass(frozen=True)
class Check:
    program: str
    selection: str  # a GoogleTest filter, or options of the simulation

    def __str__(self) -> str:
        return f'{self.program}: {self.selection}'

    @staticmethod
    def whole(program: str) -> 'Check':
        return Check(program, '--seeds=300' if program == 'simulation' else '*')

    def arguments(self) -> list[str]:
        if self.program == 'simulation':
            return ['--seeds=3000', *self.selection.split()]
        return [f'--gtest_filter={self.selection}', '--gtest_fail_fast', '--gtest_color=no']

    def has_passed(self, code: int | None, output: str) -> bool:
        """Whether the check ran, and had nothing to object to."""
        if self.program == 'simulation':
            return 'by all invariants: NOT CAUGHT' in output
        return code == 0 and '[       OK ]' in output

    def finder(self, code: int | None, output: str) -> 'Check | None':
        """The one test or seed that found a bug, if any did."""
        if self.program == 'simulation':
            seed = re.search(r'by the harm alone: caught with seed (\d+)', output)
            options = [each for each in self.selection.split()
                       if not each.startswith(('--first=', '--seeds='))]
            tests = [' '.join([f'--first={seed[1]}', '--seeds=1', *options])] if seed else []
        elif code == 1:
            tests = re.findall(r'\[  FAILED  \] ([\w/]+\.[\w/]+)', output)
        elif code is not None and -code in _CRASHES:
            tests = re.findall(r'\[ RUN      \] (\S+)', output)[-1:]
        else:
            tests = []
        return Check(self.program, tests[0]) if tests else None


@dataclasses.dataclass
class Result:
    finders: list[Check] = dataclasses.field(default_factory=list)
    seconds: float = 0  # that the finders took
    notes: list[str] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Runner:
    programs: dict[str, Any]
    timeout: float
    named_only: bool

    def run(self, check: Check, mutant: str) -> tuple[int | None, str]:
        """Returns the exit code, which is None after a timeout, and the output."""
        env = {name: value for name, value in os.environ.items() if name not in _NOT_INHERITED}
        if check == Check.whole(check.program):
            env['TROUPE_ALL_SEEDS'] = '1'  # a rare bug may need more seeds than CI runs
        command = [self.programs[check.program]['path'], *check.arguments()]
        with subprocess.Popen(command, env=env | {'TROUPE_MUTANT': mutant}, text=True,
                              errors='replace', stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              start_new_session=True) as process:
            try:
                output = process.communicate(timeout=self.timeout)[0]
                return process.returncode, output
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)  # the simulation has a child
                return None, ''

    def attempt(self, check: Check, mutant: str, result: Result) -> bool:
        start = time.monotonic()
        code, output = self.run(check, mutant)
        finder = check.finder(code, output)
        if finder:
            result.finders.append(finder)
            result.seconds += time.monotonic() - start
        else:
            why = 'timed out' if code is None else f'missed it (exit code {code})'
            result.notes.append(f'{check} {why}')
        return finder is not None

    def judge(self, mutant: dict[str, Any]) -> Result:
        result = Result()
        named = [Check(*each) for each in mutant['checks'].items()]
        found = [self.attempt(check, mutant['name'], result) for check in named]
        if self.named_only:
            if not all(found):
                result.errors.append(f'its check does not notice: {mutant["why"]}')
            # CI runs the other checks without a mutant anyway, but not these seeds.
            self.control([each for each in result.finders if each.program == 'simulation'], result)
            return result
        for name, program in self.programs.items():
            if not result.finders and mutant['file'] in program['files']:
                self.attempt(Check.whole(name), mutant['name'], result)
        if not result.finders:
            result.errors.append(f'no check notices: {mutant["why"]}')
        # Of the simulation's many seeds, only the one that found the bug is repeated.
        others = [check for check in named if check.program != 'simulation']
        self.control(result.finders + others, result)
        return result

    def control(self, checks: list[Check], result: Result) -> None:
        for check in dict.fromkeys(checks):
            if not check.has_passed(*self.run(check, '')):
                result.errors.append(f'{check} matches no test, or fails without a mutant')


def report(mutant: dict[str, Any], result: Result) -> str:
    finders = '; '.join(map(str, result.finders)) or 'SURVIVED'
    row = f'{mutant["area"]:12}{mutant["name"]:47}{result.seconds:7.2f}  {finders}'
    return '\n    '.join([row, *result.notes, *(f'ERROR: {each}' for each in result.errors)])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('plan', help='the JSON file of mutant_plan() in mutants.bzl')
    parser.add_argument('names', nargs='*', help='mutants or areas; all by default')
    parser.add_argument('--named_only', action='store_true',
                        help='run only the named checks')
    parser.add_argument('--timeout', type=float, default=900, help='seconds for one check')
    parser.add_argument('--jobs', type=int, default=2, help='mutants at a time')
    options = parser.parse_intermixed_args()
    with open(options.plan, encoding='utf-8') as file:
        plan = json.load(file)
    mutants, names = plan['mutants'], set(options.names)
    if unknown := names - {each[key] for each in mutants for key in ('name', 'area')}:
        parser.error(f'no such mutant or area: {", ".join(sorted(unknown))}')
    mutants = [each for each in mutants if not names or names & {each['name'], each['area']}]

    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    runner = Runner(dict(plan['programs']), options.timeout, options.named_only)
    print(f'{"area":12}{"mutant":47}{"seconds":7}  found by', flush=True)
    found = errors = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for mutant, result in zip(mutants, pool.map(runner.judge, mutants)):
            print(report(mutant, result), flush=True)
            found += bool(result.finders)
            errors += len(result.errors)
    print(f'{found} of {len(mutants)} mutants found, {errors} errors')
    return 1 if errors else 0


if __name__ == '__main__':
    sys.exit(main())
