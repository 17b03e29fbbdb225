"""Every default test of redis-benchmark, in turns: three nodes of Troupe, and one Redis that syncs
before it answers."""

import contextlib
import csv
import os
import re
import statistics
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Iterator

from tools.bench import compare

ROUNDS = 3
REQUESTS = 40_000
CLIENTS = 50
NODE = os.path.abspath('tools/node/node')


@contextlib.contextmanager
def troupe() -> Iterator[int]:
    """Runs three nodes and yields the port of the leader."""
    free = compare.free_ports(6)
    rafts, ports = free[:3], free[3:]
    cluster = ','.join(f'{i}=127.0.0.1:{raft}' for i, raft in enumerate(rafts, 1))
    with tempfile.TemporaryDirectory() as directory, compare.running(*(
            [NODE, f'--id={i}', f'--cluster={cluster}', f'--client_address=127.0.0.1:{port}',
             f'--data_dir={directory}/{i}', '--http_address='] for i, port in enumerate(ports, 1))):
        leads: list[int] = []

        def find_leader() -> bool:
            leads[:] = [port for port in ports if role_at(port) == 'leader']
            return bool(leads)
        compare.await_answer(find_leader)
        yield leads[0]


def role_at(port: int) -> str:
    """Returns the role in Raft; to INFO every node is a master."""
    asked = subprocess.run(['redis-cli', '-p', str(port), 'STATUS'],
                           capture_output=True, check=False, text=True, timeout=30)
    role = re.search(r'"role":"(\w+)', asked.stdout)
    return role[1] if role else ''


def rates(port: int) -> dict[str, float]:
    """Returns the commands a second of each test."""
    run = subprocess.run(
        ['redis-benchmark', '-p', str(port), '-n', str(REQUESTS), '-c', str(CLIENTS), '--csv'],
        capture_output=True, check=True, text=True, timeout=900)
    return {row['test']: float(row['rps']) for row in csv.DictReader(run.stdout.splitlines())}


def main() -> None:
    """Prints a Markdown table with the medians."""
    found: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    for _ in range(ROUNDS):
        with troupe() as port:
            measured = {'troupe': rates(port)}
        with compare.redis() as (port, _):
            measured['redis'] = rates(port)
        for name, of_tests in measured.items():
            for test, rate in of_tests.items():
                found[test][name].append(rate)
    compare.print_row('', 'Troupe, 3 nodes', 'Redis, 1 node', '')
    compare.print_row(*['---'] * 4)
    for test, both in found.items():
        ours, theirs = (statistics.median(both[name]) for name in ('troupe', 'redis'))
        compare.print_row(test, f'{ours:,.0f}', f'{theirs:,.0f}', f'{ours / theirs:.2f}')


if __name__ == '__main__':
    main()
