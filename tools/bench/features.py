"""The CPU time of each feature of entities, through C++, HTTP and ctl.

Each has a small and a large input, whose sizes the seed draws, and one of ten times the large. The
time is that of the hosts and of the client in C++ or ctl. It uses the ports 7371 to 7380.
"""
import argparse
import contextlib
import dataclasses
import itertools
import os
import random
import resource
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import partial

from tools.bench import feature_http
from tools.bench.counter_rates import API, PORT, counter_commands, cpu_seconds, three_processes
from tools.bench.feature_http import KEYS
from tools.bench.polling import wait_until

HOST = f'127.0.0.1:{PORT + 1}'
BOTH = 'C++', 'HTTP'
# Three hosts serve these. The size is that of the text in each.
REQUESTS = {'write': BOTH, 'read': (*BOTH, 'ctl'), 'row': BOTH, 'scan': BOTH, 'call': BOTH,
            'timer': BOTH, 'task': BOTH, 'run': BOTH, 'waiter': BOTH, 'stream': BOTH}
# One host serves these. An operation is one entity, and either their number or their size grows.
BULK = {'listing': (*BOTH, 'ctl'), 'feed': BOTH, 'export': ('ctl',), 'backup': ('ctl',),
        'import': ('ctl',), 'restore': ('ctl',)}
# The same for failed runs.
REPAIRS = {'runs': BOTH, 'retry': (*BOTH, 'ctl'), 'erase': (*BOTH, 'ctl')}
WORDS = ['the', 'order', 'arrives', 'on', 'Tuesday,', '"quoted"', 'café', 'and\n', '42.50', 'too']
prefixes = (f'k{number}' for number in itertools.count())


@dataclasses.dataclass
class Cost:
    seconds: float
    operations: int
    size: int  # of each


def run(command: list[str], typed: str = '') -> None:
    done = subprocess.run(command, input=typed.encode(), capture_output=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f'{command}: {done.stderr.decode()}')


def cpu_with_children(pids: list[int]) -> float:
    """Of these processes, and of the children that have ended."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return children.ru_utime + children.ru_stime + cpu_seconds(pids)


def cpu_of(pids: list[int], work: Callable[[], object]) -> float:
    before = cpu_with_children(pids)
    work()
    return cpu_with_children(pids) - before


@dataclasses.dataclass
class Bench:
    service: str
    ctl_program: str
    store: str
    rng: random.Random

    def text(self, size: int) -> str:
        """An ASCII letter ends each piece of 100 bytes, so that `fill` cuts no character."""
        pieces = (' '.join(self.rng.choices(WORDS, k=40)).encode()[:98].decode(errors='ignore')
                  for _ in range(size // 100 + 1))
        whole = b''.join(piece.encode().ljust(100, b'x') for piece in pieces)
        return whole[:size].decode(errors='ignore')

    def ctl(self, *words: str) -> None:
        run([self.ctl_program, f'--node={HOST}', *words])

    def use(self, interface: str, feature: str, prefix: str, rounds: int, text: str) -> None:
        if interface == 'HTTP':
            feature_http.use(API, feature, prefix, rounds, text)
        else:
            run([self.service, 'client', HOST, feature, prefix, str(rounds)], text)

    @contextlib.contextmanager
    def hosts(self, commands: list[list[str]]) -> Iterator[list[int]]:
        def serves() -> bool:
            with contextlib.suppress(SystemExit):
                feature_http.use(API, 'read', 'any', 1, '')
                return True
            return False
        with three_processes([[*words, f'--troupe.entity-store={self.store}']
                              for words in commands]) as pids:
            wait_until('the hosts serve', serves, 60, interval=0.05)
            yield pids

    def one_host(self, directory: str = 'DATA') -> contextlib.AbstractContextManager[list[int]]:
        return self.hosts([[self.service, f'--troupe.address={HOST}',
                            f'--troupe.api-address={API}', f'--troupe.data-dir={directory}']])

    def request(self, pids: list[int], feature: str, interface: str, size: int) -> Cost:
        prefix, text = next(prefixes), self.text(size)
        rounds = max(3, min(25, 100_000 // size))
        if feature in ('read', 'scan'):
            self.use('HTTP', 'write' if feature == 'read' else 'fill', prefix, 1, text)
        if interface == 'ctl':
            return Cost(cpu_of(pids, partial(self.ctl, 'entity', 'box', f'{prefix}-0')), 1, size)
        return Cost(cpu_of(pids, partial(self.use, interface, feature, prefix, rounds, text)),
                    rounds * KEYS, size)

    def requests(self, features: list[str], sizes: list[int]) -> dict[tuple[str, str], list[Cost]]:
        with self.hosts(counter_commands(self.service)) as pids:
            time.sleep(3)  # until the leaders are spread
            return {(feature, interface): [self.request(pids, feature, interface, size)
                                           for size in sizes]
                    for feature in features for interface in REQUESTS[feature]}

    def bulk(self, rounds: int, size: int) -> dict[tuple[str, str], Cost]:
        seconds = {}
        with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
            with self.one_host() as pids:
                self.use('HTTP', 'create', 'entity', rounds, self.text(size))
                for feature, interface in itertools.product(('listing', 'feed'), BOTH):
                    seconds[feature, interface] = cpu_of(
                        pids, partial(self.use, interface, feature, 'any', 1, ''))
                for feature, words in {'listing': ['entities', 'list', 'box'],
                                       'export': ['entities', 'export', f'{folder}/lines'],
                                       'backup': ['backup', f'{folder}/backup']}.items():
                    seconds[feature, 'ctl'] = cpu_of(pids, partial(self.ctl, *words))
            with self.one_host() as pids:
                seconds['import', 'ctl'] = cpu_of(
                    pids, partial(self.ctl, 'entities', 'import', f'{folder}/lines'))
            before = cpu_with_children([])
            self.ctl('restore', f'{folder}/backup', f'{folder}/restored', f'1={HOST}')
            with self.one_host(f'{folder}/restored') as pids:
                seconds['restore', 'ctl'] = cpu_with_children(pids) - before
        return {name: Cost(taken, rounds * KEYS, size) for name, taken in seconds.items()}

    def repairs(self, rounds: int, size: int) -> dict[tuple[str, str], Cost]:
        costs = {}
        with self.one_host() as pids:
            for interface in REPAIRS['erase']:
                self.use('C++', 'fail', 'run', rounds, self.text(size))
                for feature in (name for name, used in REPAIRS.items() if interface in used):
                    work = partial(self.use, interface, feature, 'run', rounds, '')
                    if interface == 'ctl':
                        work = partial(self.ctl, '--yes', f'{feature}-runs', 'broken_job')
                    costs[feature, interface] = Cost(cpu_of(pids, work), rounds * KEYS, size)
        return costs


def print_row(names: list[str], costs: list[Cost], by_number: bool = False) -> None:
    small, large, larger = (1e6 * cost.seconds / cost.operations for cost in costs)
    growth = larger / large * (10 if by_number else 1)
    print('|', ' | '.join(names), f'| {small:,.1f} | {large:,.1f} |',
          f'{1000 * larger / costs[2].size:,.1f} | {growth:.1f} |', flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--seed', type=int, default=random.randrange(1000))
    parser.add_argument('--features', nargs='+', choices=[*REQUESTS, *BULK, *REPAIRS],
                        default=[*REQUESTS, *BULK, *REPAIRS])
    parser.add_argument('--stores', nargs='+', choices=['memory', 'disk'],
                        default=['memory', 'disk'])
    parser.add_argument('--service', default='tools/bench/feature_service', help='another build')
    parser.add_argument('--ctl', default='tools/ctl/ctl', help='another build')
    given = parser.parse_args()
    rng = random.Random(given.seed)
    small, large, rounds = rng.randint(32, 256), rng.randint(2000, 8000), rng.randint(30, 80)
    print(f'Seed {given.seed}: {small} and {large:,} bytes. In bulk, "many" are',
          f'{rounds // 10 * KEYS} and {rounds * KEYS:,} small entities,',
          f'and "large" are {8 * KEYS} of both sizes.\n')
    print('| feature | through | store | small, µs | large, µs | a byte of ten times that, ns |',
          'growth |\n|---|---|---|---|---|---|---|')
    sizes = [small, large, 10 * large]
    shapes = {'many': [(count, small) for count in (rounds // 10, rounds, 10 * rounds)],
              'large': [(8, size) for size in sizes]}
    for store in given.stores:
        bench = Bench(os.path.abspath(given.service), given.ctl, store, rng)
        if wanted := [feature for feature in given.features if feature in REQUESTS]:
            for names, costs in bench.requests(wanted, sizes).items():
                print_row([*names, store], costs)
        for group, measure in (BULK, bench.bulk), (REPAIRS, bench.repairs):
            rows = [(f, interface) for f in given.features for interface in group.get(f, ())]
            for shape, inputs in shapes.items() if rows else ():
                found = [measure(*one) for one in inputs]
                for feature, interface in rows:
                    print_row([f'{feature}, {shape}', interface, store],
                              [costs[feature, interface] for costs in found], shape == 'many')


if __name__ == '__main__':
    main()
