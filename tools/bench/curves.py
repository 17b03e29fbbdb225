"""How the cost of a SET grows: with clients, values, keys, the log, and members.

Each point is a new cluster of nodes that are processes, with their logs on the disk.
"""

import os
import subprocess
from collections.abc import Iterable

BENCH = os.path.abspath('tools/bench/bench')
MANY = 10_000_000
# Without a number of operations, trial runs would write first.
USUAL = {'clients': 50, 'operations': 100_000}


def bench(**flags: int) -> list[str]:
    """Runs //tools:bench with Redis clients, and returns the cells of its row."""
    done = subprocess.run(
        [BENCH, '--clients_over=resp', '--runs=1', *(f'--{k}={v}' for k, v in flags.items())],
        stdout=subprocess.PIPE, timeout=600, check=True, text=True)
    _, rate, _, cpu, median, p99, _, resident = done.stdout.splitlines()[1].split()
    return [f'{int(rate):,}', f'{float(cpu):.0f}', f'{float(median) / 1000:.2f}',
            f'{float(p99) / 1000:.2f}', resident]


def print_curve(name: str, points: Iterable[tuple[int, dict[str, int]]]) -> None:
    """Prints a Markdown table with a row for each point."""
    print(f'\n| {name} | SET/s | CPU of all nodes, µs | p50, ms | p99, ms | MiB |')
    print('|---|---|---|---|---|---|', flush=True)
    for point, flags in points:
        print(f'| {point:,} |', ' | '.join(bench(**flags)), '|', flush=True)


def main() -> None:
    """Prints the five curves."""
    print_curve('clients', ((n, {'clients': n}) for n in (1, 10, 100, 1000, 10_000)))
    print_curve('bytes of a value, 16 clients', (
        (n, {'clients': 16, 'value_bytes': n, 'operations': min(50_000, 10**9 // (n + 1))})
        for n in (0, 100, 1000, 10_000, 100_000, 1_000_000)))
    print_curve('keys, 50 clients', (
        (n, {**USUAL, 'keys': n, 'prepare': 2 * MANY})
        for n in (1000, 100_000, 1_000_000, MANY)))
    print_curve('commands in the log before, 50 clients', (
        (n, {**USUAL, 'keys': 1000, 'prepare': n}) for n in (0, 100_000, MANY)))
    print_curve('members, 50 clients', ((n, {**USUAL, 'members': n}) for n in (1, 3, 5, 7)))


if __name__ == '__main__':
    main()
