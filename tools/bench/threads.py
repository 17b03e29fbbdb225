"""How the work of a request spreads over the threads of a host. It needs wrk.

Three hosts run with fsync on the ports 7371 to 7380, and the first gets all requests. The CPU for a
request is that of all hosts. The other columns are of the first host.
"""
import argparse
import array
import collections
import contextlib
import dataclasses
import os
import pathlib
import resource
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator

from tools.bench.counter_rates import (COUNTER, SCRIPT, counter_commands, http_load,
                                       three_processes)
from tools.bench.workflows import SERVICE, run_load

CHAT = 'tools/examples/chat'
LOCK_COUNTER = 'tools/bench/lock_counter.so'


def get(path: str, keys: int) -> str:
    """A script for wrk. KEY in the path stands for a random number."""
    head, tail = path.split('KEY')
    return (f"function request() return 'GET {head}' .. math.random(1, {keys}) .. "
            f"'{tail} HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n' end")


def post(prefix: str, size: int, rooms: int) -> str:
    return f"""
body = '{{"author":"ann","text":"' .. string.rep('some text ', {size // 10}) .. '"}}'
tail = '/post HTTP/1.1\\r\\nHost: localhost\\r\\nContent-Length: ' .. #body .. '\\r\\n\\r\\n'
tail = tail .. body
function request() return 'POST /room/{prefix}' .. math.random(1, {rooms}) .. tail end"""


@dataclasses.dataclass
class Load:
    program: str
    script: str  # empty for workflows
    preparation: str = ''

    def run(self, connections: int, seconds: int) -> tuple[float, int]:
        if self.script:
            return http_load(connections, seconds, self.script)
        return run_load(connections, seconds)


LOADS = {
    'write': Load(COUNTER, SCRIPT, SCRIPT),
    'read': Load(COUNTER, get('/counter/KEY/total', 9999), SCRIPT),
    '1-row': Load(CHAT, get('/room/KEY/history?limit=1', 64), post('', 100, 64)),
    '50-rows': Load(CHAT, get('/room/KEY/history?limit=50', 64), post('', 100, 64)),
    'post': Load(CHAT, post('a', 100, 1000)),
    'post-10KB': Load(CHAT, post('b', 10_000, 1000)),
    'workflow': Load(SERVICE, ''),
}


def of_threads(pid: int) -> dict[str, tuple[int, int]]:
    """For each thread, its nanoseconds of CPU and how often it was scheduled."""
    found = {}
    for task in pathlib.Path(f'/proc/{pid}/task').iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            cpu, _, turns = (task / 'schedstat').read_text('ascii').split()
            name = (task / 'comm').read_text('ascii').strip()
            found[f'{name}:{task.name}'] = int(cpu), int(turns)
    return found


def owner_of(thread: str) -> str:
    """The threads of a pool take turns, so they count as one."""
    name = thread.split(':')[0]
    return name if name.startswith(('troupe.pool', 'troupe.disk', 'troupe.apply')) else thread


def since(pid: int) -> Callable[[], tuple[collections.Counter[str], int]]:
    """The result gives the CPU of each thread from now on, and the context switches of all."""
    before = of_threads(pid)

    def used() -> tuple[collections.Counter[str], int]:
        cpu: collections.Counter[str] = collections.Counter()
        switches = 0
        for thread, (nanoseconds, turns) in of_threads(pid).items():
            nanoseconds_before, turns_before = before.get(thread, (0, 0))
            cpu[owner_of(thread)] += nanoseconds - nanoseconds_before
            switches += turns - turns_before
        return cpu, switches
    return used


def lock_counts(file: pathlib.Path) -> list[int]:
    """Pairs of locks and contended locks, as lock_counter.cc keeps them."""
    return array.array('Q', file.read_bytes()).tolist() if file.exists() else [0, 0]


@contextlib.contextmanager
def hosts(program: str, threads: int, counts: pathlib.Path | None) -> Iterator[list[int]]:
    """The option is a variable, which a build without that option ignores."""
    commands = [['env', f'TROUPE_THREADS={threads}', *words] for words in counter_commands(program)]
    if counts:
        commands[0][1:1] = [f'LD_PRELOAD={os.path.abspath(LOCK_COUNTER)}', f'LOCK_COUNTS={counts}']
    with three_processes(commands) as pids:
        time.sleep(4)  # until the shards exist, and their leaders are spread
        yield pids


def measure(load: Load, pids: list[int], connections: int, seconds: int,
            counts: pathlib.Path) -> dict[str, float]:
    meters, locks = [since(pid) for pid in pids], lock_counts(counts)
    rate, requests = load.run(connections, seconds)
    used = [meter() for meter in meters]
    locks = [now - before for before, now in zip(locks, lock_counts(counts))]
    first, switches = used[0]
    busiest = max(first.values())
    return {'a second': rate, 'CPU, µs': sum(cpu.total() for cpu, _ in used) / requests / 1000,
            'busiest thread, %': 100 * busiest / first.total(),
            'its time, µs': busiest / requests / 1000, 'switches': switches / requests,
            'locks': sum(locks[::2]) / requests, 'of one mutex': max(locks[::2]) / requests,
            'contended': sum(locks[1::2]) / requests}


def measure_program(program: str, threads: int,
                    given: argparse.Namespace) -> Iterator[tuple[str, int, dict[str, float]]]:
    loads = {name: LOADS[name] for name in given.loads
             if os.path.basename(LOADS[name].program) == os.path.basename(program)}
    with tempfile.TemporaryDirectory() as directory:
        counts = pathlib.Path(directory, 'locks')
        with hosts(program, threads, counts if given.locks else None) as pids:
            for script in {load.preparation for load in loads.values()} - {''}:
                http_load(256, 1, script)
            for name, load in loads.items():
                for connections in given.connections:
                    yield name, connections, measure(load, pids, connections, given.seconds, counts)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--other', help='a folder with other builds of the programs, to compare')
    parser.add_argument('--loads', nargs='+', choices=LOADS, default=list(LOADS))
    parser.add_argument('--threads', type=int, nargs='*', default=[2, 8])
    parser.add_argument('--connections', type=int, nargs='+', default=[1024])
    parser.add_argument('--rounds', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=3, help='of each measurement')
    parser.add_argument('--locks', action='store_true', help='counts them, which costs CPU')
    given = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    rows = collections.defaultdict(list)
    for program in list(dict.fromkeys(LOADS[name].program for name in given.loads)) * given.rounds:
        builds = {str(threads): (program, threads) for threads in given.threads}
        if given.other:
            builds['other'] = os.path.join(given.other, os.path.basename(program)), 2
        for label, (path, threads) in builds.items():
            for name, connections, figures in measure_program(path, threads, given):
                rows[list(LOADS).index(name), name, connections, label].append(figures)
    columns = list(next(iter(rows.values()))[0])[:None if given.locks else -3]
    print('| request | connections | threads |', ' | '.join(columns), '|')
    print('|---' * (3 + len(columns)) + '|')
    for (_, *names), found in sorted(rows.items()):
        medians = (statistics.median(figures[column] for figures in found) for column in columns)
        cells = [*map(str, names), *(f'{float(f"{median:.3g}"):,g}' for median in medians)]
        print('|', ' | '.join(cells), '|')


if __name__ == '__main__':
    main()
