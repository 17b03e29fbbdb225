"""Measures the figures of tools/docs/internals/benchmarks.md, and rewrites its tables and plots."""

import argparse
import dataclasses
import functools
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable

from tools.bench import disk_limit
from tools.bench.page import Axis, number, plot, replace, table

# Bazel starts this program in the folder of its data.
BENCH = 'tools/bench/bench'
DURABLE = ('--transport=tcp', '--store=disk')
CROWD = 4096
WRITE_SIZES = {'4 KiB': 4 << 10, '256 KiB': 256 << 10, '1 MiB': 1 << 20, '4 MiB': 4 << 20}


@dataclasses.dataclass(frozen=True)
class Row:
    """A row that //tools:bench prints."""
    rate: float
    p50_ms: float
    p99_ms: float
    resident_mib: int

    def cells(self) -> list[str]:
        """Returns the rate and both latencies."""
        return [number(self.rate), number(self.p50_ms), number(self.p99_ms)]


@dataclasses.dataclass(frozen=True)
class Section:
    """The text between two markers, and the plot that is named after them."""
    text: str
    plot: str = ''


def parse(output: str) -> list[Row]:
    """Returns the rows of all tables. A rate that counts failed commands is refused."""
    if failed := re.search(r'\d+ (commands failed|leaders were lost)', output):
        raise ValueError(failed[0])
    rows = [line.split() for line in output.splitlines() if re.fullmatch(r'[\d. ]+', line)]
    if not rows:
        raise ValueError(f'no row in: {output}')
    return [Row(float(rate), float(p50) / 1000, float(p99) / 1000, int(resident))
            for _, rate, _, _, p50, p99, _, resident in rows]


class Machine:
    """Makes each measurement once, however many sections need it."""

    def __init__(self, directory: str, seconds: float) -> None:
        self.directory = directory
        self.seconds = seconds
        self._outputs: dict[tuple[str, ...], str] = {}

    def _run(self, flags: tuple[str, ...]) -> str:
        print('bench', *flags, file=sys.stderr)
        done = subprocess.run([BENCH, *flags], env={**os.environ, 'TMPDIR': self.directory},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=180 + 20 * self.seconds, check=False)
        if done.returncode != 0:
            raise ValueError(f'bench exited with {done.returncode}: {done.stdout}')
        return done.stdout

    def output(self, clients: int, *flags: str) -> str:
        """Returns what //tools:bench prints for a new cluster."""
        flags = (f'--clients={clients}', *flags, f'--seconds={self.seconds}', '--runs=3')
        if flags not in self._outputs:
            self._outputs[flags] = self._run(flags)
        return self._outputs[flags]

    def row(self, clients: int, *flags: str) -> Row:
        """Returns the row of such a run."""
        return parse(self.output(clients, *flags))[0]

    def row_at(self, share: float, clients: int, *flags: str) -> Row:
        """Returns the row of an open loop, at a share of the closed loop's rate."""
        return self.row(clients, *flags, f'--rate={share * self.row(clients, *flags).rate:.0f}')

    @functools.cached_property
    def disk_rates(self) -> dict[disk_limit.Way, list[float | None]]:
        """The bytes a second of one log of three, for each of WRITE_SIZES."""
        return {way: [disk_limit.measure(self.directory, way, size, self.seconds / 2)
                      for size in WRITE_SIZES.values()] for way in disk_limit.Way}

    def describe(self) -> str:
        """Returns the CPU, the memory and the file system."""
        model = re.search(r'model name\s*: (.*)', pathlib.Path('/proc/cpuinfo').read_text('utf-8'))
        memory = os.sysconf('SC_PHYS_PAGES') * os.sysconf('SC_PAGESIZE')
        file_system = subprocess.run(['df', '--output=fstype', self.directory], text=True,
                                     capture_output=True, check=True).stdout.split()[-1]
        return (f'{model[1] if model else os.uname().machine}, {len(os.sched_getaffinity(0))} '
                f'cores, {memory / 2**30:.0f} GiB of memory, {file_system}')


def calls(machine: Machine) -> Section:
    """Three nodes in one process, without disk or network."""
    rows = []
    for clients, batch in (1, 1), (64, 1), (CROWD, 1), (1, 64), (64, 64):
        row = machine.row(clients, f'--batch={batch}')
        rows.append([f'{clients:,}', str(batch), *row.cells(), str(row.resident_mib)])
    return Section(table(['clients', 'writes at a time', 'writes/s', 'p50, ms', 'p99, ms',
                          'memory, MiB'], rows))


def durable(machine: Machine) -> Section:
    """Over TCP and on the disk, with values of several sizes."""
    limit = max(rate or 0 for rates in machine.disk_rates.values() for rate in rates)
    rows = []
    for name, size, clients in (('0 B', 0, 1), ('0 B', 0, CROWD), ('1 KiB', 1 << 10, CROWD),
                                ('64 KiB', 64 << 10, 64)):
        flags = (*DURABLE, f'--value_bytes={size}') if size else DURABLE
        rate = machine.row(clients, *flags).rate
        written = [number(rate * size / 1e6), f'{100 * rate * size / limit:.0f} %']
        rows.append([name, f'{clients:,}', number(rate), *(written if size else ['', '']),
                     number(machine.row_at(0.5, clients, *flags).p99_ms)])
    return Section(table(['value', 'clients', 'writes/s', 'MB/s', "share of the disk's limit",
                          'p99 at half that rate, ms'], rows))


def disk(machine: Machine) -> Section:
    """What the disk can write without Troupe."""
    return Section(table(['MB/s of one log, in writes of', *WRITE_SIZES], [
        [way.value, *('' if rate is None else number(rate / 1e6) for rate in rates)]
        for way, rates in machine.disk_rates.items()]))


def latency(machine: Machine) -> Section:
    """The latency of durable writes as their rate grows."""
    rows = {share: machine.row_at(share, CROWD, *DURABLE) for share in (0.01, 0.25, 0.5, 0.75, 0.9)}
    text = table(['share of the highest rate', 'writes/s', 'p50, ms', 'p99, ms'],
                 [[f'{100 * share:.0f} %', *row.cells()] for share, row in rows.items()])
    return Section(f'![Latency against throughput](benchmarks-latency.svg)\n\n{text}', plot(
        Axis('durable writes a second'), Axis('latency, ms', logarithmic=True),
        {'p50': [(row.rate, row.p50_ms) for row in rows.values()],
         'p99': [(row.rate, row.p99_ms) for row in rows.values()]}))


def actors(machine: Machine) -> Section:
    """A replicated actor beside a plain one."""
    rows = []
    for clients, batch in (1024, 1), (64, 64):
        for scheduler in 'tuned', 'default':
            replicated, plain = parse(machine.output(
                clients, f'--batch={batch}', '--handle=typed', f'--scheduler={scheduler}'))
            rows.append([f'{clients:,}', str(batch), scheduler, number(replicated.rate),
                         number(plain.rate), f'{replicated.rate / plain.rate:.2f}'])
    return Section(table(['callers', 'requests at a time', 'scheduler', 'replicated, requests/s',
                          'plain, requests/s', 'ratio'], rows))


def handles(machine: Machine) -> Section:
    """Durable requests to a replicated actor beside calls."""
    rows = []
    for clients in 64, 1024:
        raw, typed, *_ = parse(machine.output(clients, *DURABLE, '--handle=both'))
        rows.append([f'{clients:,}', *typed.cells(), f'{typed.rate / raw.rate:.2f}'])
    return Section(table(['callers', 'requests/s', 'p50, ms', 'p99, ms', 'ratio to calls'], rows))


def groups(machine: Machine) -> Section:
    """Durable writes, spread over more and more groups."""
    rows = []
    points: list[tuple[float, float]] = []
    for count in 8, 64, 1000:
        output = machine.output(CROWD, *DURABLE, f'--groups={count}')
        row, = parse(output)
        created, = re.findall(r'created \d+ groups in (\S+) s', output)
        rows.append([f'{count:,}', *row.cells(), number(float(created))])
        points.append((count, row.rate))
    text = table(['groups', 'writes/s of all', 'p50, ms', 'p99, ms', 'time to create them, s'],
                 rows)
    return Section(f'![Throughput against the number of groups](benchmarks-groups.svg)\n\n{text}',
                   plot(Axis('groups', logarithmic=True), Axis('durable writes a second'),
                        {'all groups': points}))


def members(machine: Machine) -> Section:
    """Durable writes in clusters of other sizes than three."""
    return Section(table(['members', 'writes/s', 'p50, ms', 'p99, ms'], [
        [str(count), *machine.row(CROWD, *DURABLE, f'--members={count}').cells()]
        for count in (1, 5)]))


SECTIONS: dict[str, Callable[[Machine], Section]] = {
    measure.__name__: measure
    for measure in (calls, disk, durable, latency, actors, handles, groups, members)}


def write(page: pathlib.Path, name: str, section: Section) -> None:
    """Puts a section into the page, and its plot beside it."""
    page.write_text(replace(page.read_text('utf-8'), name, section.text), 'utf-8')
    if section.plot:
        page.with_name(f'{page.stem}-{name}.svg').write_text(section.plot, 'utf-8')


def main() -> None:
    """Measures the sections. One that fails keeps its old figures, and the others go on."""
    parser = argparse.ArgumentParser(prog='report', description=__doc__)
    parser.add_argument('sections', nargs='*', help=f'some of {", ".join(SECTIONS)} (all)')
    parser.add_argument('--dir', default=tempfile.gettempdir(),
                        help='an absolute path on the disk to measure (%(default)s)')
    parser.add_argument('--seconds', type=float, default=2, help='of each run (%(default)s)')
    args = parser.parse_args()
    if unknown := set(args.sections) - set(SECTIONS):
        parser.error(f'no such section: {", ".join(sorted(unknown))}')
    if not os.path.isdir(args.dir) or not args.seconds > 0:
        parser.error('--dir must be a directory, and --seconds above 0')
    page = pathlib.Path(os.environ.get('BUILD_WORKSPACE_DIRECTORY', ''),
                        'tools/docs/internals/benchmarks.md')
    failed = []
    with tempfile.TemporaryDirectory(dir=args.dir, prefix='troupe-report-') as directory:
        machine = Machine(directory, args.seconds)
        for name in args.sections or SECTIONS:
            try:
                section = SECTIONS[name](machine)
            except (OSError, ValueError, subprocess.TimeoutExpired) as error:
                print(f'report: {name}: {error}', file=sys.stderr)
                failed.append(name)
                continue
            write(page, name, section)
            write(page, 'machine', Section(f'Measured on: {machine.describe()}.'))
            print(f'\n{section.text}\n', flush=True)
    if failed:
        sys.exit(f'report: these sections keep their old figures: {" ".join(failed)}')


if __name__ == '__main__':
    main()
