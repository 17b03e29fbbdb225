"""Runs clients against real nodes under random faults, and checks the history for
linearizability."""

import argparse
import collections
import dataclasses
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Iterable, Sequence

from testing.faults import checker, clients, cluster, nemesis
from testing.faults.history import Operation, Outcome
from testing.process import nodes, partitions, resp

# After each round, so many operations of each sort must succeed.
MIN_SUCCESSES = 5


@dataclasses.dataclass(frozen=True)
class Options:
    seed: int
    duration: float = 60
    node: str = nodes.NODE
    rate: float = 200
    stale_reads: bool = False


@dataclasses.dataclass(frozen=True)
class Result:
    violation: list[Operation]
    errors: list[str]  # all other reasons to fail

    @property
    def passed(self) -> bool:
        return not self.violation and not self.errors


def shortages(ops: Iterable[Operation], modes: Sequence[str], voters: Sequence[int]) -> list[str]:
    """Returns the sorts of operations that succeeded too rarely, and the voters at which too few
    did."""
    counts = collections.Counter(name for op in ops if op.outcome is Outcome.OK
                                 for name in (op.label, f'node {op.node}'))
    required = ['write', 'cas', *(f'{mode} read' for mode in modes),
                *(f'node {voter}' for voter in voters)]
    return [name for name in required if counts[name] < MIN_SUCCESSES]


def _await_successes(workload: clients.Workload, servers: cluster.Cluster) -> None:
    first, deadline = len(workload.history), workload.now() + cluster.DEADLINE_SECONDS
    while missing := shortages(workload.history[first:], workload.modes, servers.voters):
        servers.check_running()
        if workload.now() > deadline:
            raise AssertionError(f'too few operations succeeded in {cluster.DEADLINE_SECONDS} s '
                                 f'without faults: {", ".join(missing)}')
        time.sleep(0.1)


def _record(options: Options, workload: clients.Workload, folder: pathlib.Path) -> None:
    """Fills the workload's history."""
    def log(event: str) -> None:
        line = f'{workload.now():11.6f}  {event}'
        print(line, flush=True)
        with open(folder / 'faults.txt', 'a', encoding='utf-8') as file:
            print(line, file=file)

    with cluster.running(options.node, folder) as servers:
        faults = nemesis.Nemesis(servers, options.seed, log)
        with workload.running(servers.nodes, options.seed):
            _await_successes(workload, servers)
            end = workload.now() + options.duration
            while workload.now() < end or len(faults.counts) < len(nemesis.FAULTS):
                faults.run_round()
                _await_successes(workload, servers)
        print(f'faults: {_listed(faults.counts)}')


def _listed(counts: collections.Counter[str]) -> str:
    return ', '.join(f'{count} {name}' for name, count in sorted(counts.items())) or 'none'


def _report(history: Sequence[Operation], result: Result) -> None:
    succeeded = collections.Counter(op.label for op in history if op.outcome is Outcome.OK)
    others = collections.Counter(f'{op.outcome.name} {op.kind.name}'.lower()
                                 for op in history if op.outcome is not Outcome.OK)
    print(f'{len(history)} operations checked')
    print(f'  {succeeded.total()} succeeded: {_listed(succeeded)}')
    print(f'  {others.total()} did not: {_listed(others)}')
    for error, count in collections.Counter(result.errors).items():
        print(f'FAILED: {error}' + (f' ({count} times)' if count > 1 else ''))
    if result.violation:
        print('NOT LINEARIZABLE: no order explains these operations', *result.violation, sep='\n')
    if result.passed:
        print('linearizable')


def run(options: Options) -> Result:
    """Needs partitions.enter(). Prints a report, and keeps the files of a run that failed."""
    print(f'seed {options.seed}', flush=True)
    folder = pathlib.Path(tempfile.mkdtemp(
        prefix=f'faults-{options.seed}-', dir=os.environ.get('TEST_UNDECLARED_OUTPUTS_DIR')))
    modes = ('stale',) if options.stale_reads else clients.LINEARIZABLE_MODES
    workload = clients.Workload(modes, options.rate)
    try:
        _record(options, workload, folder)
    except (AssertionError, OSError, resp.Error, subprocess.SubprocessError) as error:
        # The history up to here may still show a violation.
        workload.errors.append(str(error))
    history = sorted(workload.history, key=lambda op: op.start)
    result = Result(checker.find_violation(history), workload.errors)
    _report(history, result)
    if result.passed:
        shutil.rmtree(folder)
    else:
        (folder / 'history.txt').write_text(''.join(f'{op}\n' for op in history), encoding='utf-8')
        print(f'The history, the faults and the logs are in {folder}', flush=True)
    return result


def _parse_options() -> Options:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--seed', type=int, default=random.randrange(1_000_000),
                        help='chooses the faults (default: a random one)')
    parser.add_argument('--duration', type=float, default=Options.duration,
                        help='in seconds; it goes on until each kind of fault has happened '
                             '(default: %(default)s)')
    parser.add_argument('--node', default=Options.node,
                        help="the node's binary (default: that of this tree)")
    parser.add_argument('--rate', type=float, default=Options.rate,
                        help='operations a second, at most (default: %(default)s)')
    parser.add_argument('--stale_reads', action='store_true',
                        help='clients use stale reads, so the run must find a violation')
    flags = parser.parse_args()
    # `bazel run` leaves the folder in which it was called.
    flags.node = os.path.join(os.environ.get('BUILD_WORKING_DIRECTORY', os.getcwd()), flags.node)
    if not shutil.which(flags.node):
        parser.error(f'--node: {flags.node} is no executable file')
    if not flags.rate > 0:
        parser.error('--rate: must be positive')
    return Options(**vars(flags))


def main() -> int:
    options = _parse_options()
    partitions.enter()
    try:
        return 0 if run(options).passed else 1
    except unittest.SkipTest as reason:
        print(f'FAILED: {reason}')
        return 1


if __name__ == '__main__':
    sys.exit(main())
