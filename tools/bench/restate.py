"""The README's counter.cc beside Restate, under one wrk. It needs wrk, npm, unshare and ip.

Each has three processes with fsync, of which one may fail, and 10,000 keys. Restate's handler is
JavaScript in a fourth process (npm/counter.js). All run in a network namespace with only loopback.
"""
import argparse
import contextlib
import http.client
import json
import os
import pathlib
import resource
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

from tools.bench.counter_rates import (API, COUNTER, SCRIPT, counter_commands, http_load,
                                       three_processes)
from tools.bench.polling import wait_until

PACKAGES = 'tools/bench/npm'
ADMIN = '127.0.0.1:7390'
HANDLER_PORT = 7399
KEYS = 10000  # as in SCRIPT
# Restate refuses a body without its type. Both systems get this script.
TYPED_SCRIPT = SCRIPT.replace('Content-Length', r'Content-Type: application/json\r\nContent-Length')

Settings = dict[str, object]
# The defaults for the invoker's concurrency (24,000), RocksDB's memory (2 GiB) and the timeouts of
# an invocation (a minute and more) are far above what this load needs.
TUNING: Settings = {
    'log-filter': 'warn',
    'default-num-partitions': 3,  # 24 by default; fewer have larger batches
    'default-journal-retention': '0s',  # counter.cc keeps no finished calls either
    # Compression and statistics cost CPU time, which is the limit here.
    'networking.disable-compression': True,
    'log-server.rocksdb-disable-wal-compression': True,
    'disable-prometheus': True,
    'rocksdb-perf-level': 'disable',
    'log-server.rocksdb-disable-statistics': True,
    'worker.storage.rocksdb-disable-statistics': True,
}
HANDLER_TUNING = ['RESTATE_LOGGING=WARN', 'REQUEST_RESPONSE=1']


def install(directory: str) -> None:
    """npm/.npmrc turns off install scripts, such as that of scarf, which reports installations."""
    shutil.copytree(PACKAGES, directory, dirs_exist_ok=True)
    subprocess.run(['npm', 'ci', f'--cache={directory}/cache'], cwd=directory, check=True,
                   env={**os.environ, 'SCARF_ANALYTICS': 'false'}, stdout=subprocess.DEVNULL)


def post(address: str, path: str, body: object) -> Any:
    with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
        connection.request('POST', path, json.dumps(body),
                           {'Content-Type': 'application/json', 'Accept': 'application/json'})
        response = connection.getresponse()
        if response.status >= 300:
            raise ConnectionError(f'{path}: {response.status} {response.read().decode()}')
        return json.load(response)


def restate_value(query: str) -> int:
    row, = post(ADMIN, '/query', {'query': query})['rows']
    return int(next(iter(row.values()), 0))


def restate_settings(number: int) -> Settings:
    return {
        'node-name': f'node{number}',
        'auto-provision': number == 0,
        'default-replication': 2,  # of three, like a majority
        'log-server.rocksdb-disable-wal-fsync': False,
        'disable-telemetry': True,
        'listen-mode': 'tcp',
        'bind-address': f'127.0.0.1:{7371 + number}',
        'advertised-address': f'http://127.0.0.1:{7371 + number}',
        'metadata-client.addresses': [f'http://127.0.0.1:{port}' for port in (7371, 7372, 7373)],
        'ingress.bind-address': f'127.0.0.1:{7380 + number}',  # the first is API
        'admin.bind-address': f'127.0.0.1:{7390 + number}',  # the first is ADMIN
    }


@contextlib.contextmanager
def restate(directory: pathlib.Path, tuned: bool) -> Iterator[Callable[[], int]]:
    """Yields a function for the sum of the counters."""
    if [name for _, name in socket.if_nameindex()] != ['lo']:
        raise SystemExit('Restate may run only in a network namespace with nothing but loopback.')
    server, = directory.glob('node_modules/@restatedev/restate-server-linux-*/bin/restate-server')
    commands = [['env', '-i', 'NODE_ENV=production', *(HANDLER_TUNING if tuned else []),
                 str(shutil.which('node')), f'{directory}/counter.js', str(HANDLER_PORT)]]
    for number in range(3):
        settings = restate_settings(number) | (TUNING if tuned else {})
        file = directory / f'node{number}.toml'
        file.write_text(''.join(f'{key} = {json.dumps(settings[key])}\n' for key in settings))
        commands.append(['env', '-i', str(server), f'--config-file={file}', '--base-dir=DATA'])
    with three_processes(commands):
        wait_until('Restate knows the handler', lambda: post(
            ADMIN, '/deployments', {'uri': f'http://127.0.0.1:{HANDLER_PORT}'}), seconds=90)
        wait_until('all partitions answer', lambda: [
            post(API, f'/counter/{key}/add', {'amount': 0}) for key in range(100)], seconds=90)
        yield lambda: restate_value('select sum(cast(value_utf8 as bigint)) from state')


@contextlib.contextmanager
def counter(program: str) -> Iterator[Callable[[], int]]:
    """Yields a function for the sum of the counters."""
    with three_processes(counter_commands(program)):
        time.sleep(5)  # until the shards exist, and their leaders are spread
        yield lambda: sum(post(API, f'/counter/{key}/total', {}) for key in range(KEYS))


def measure(name: str, total: Callable[[], int], connections: list[int],
            seconds: int) -> list[float]:
    """Returns the rates, if the counters hold the acknowledged writes."""
    loads = [64, *connections]  # The first warms up, above all the compiler of Node.js.
    rates, acknowledged = [], 0
    for count in loads:
        rate, responses = http_load(count, seconds, TYPED_SCRIPT)
        rates.append(rate)
        acknowledged += responses
        time.sleep(1)  # wrk leaves up to one write for each connection under way
    found = total()
    check = f'{acknowledged} writes acknowledged, sum of the counters {found}'
    if not 0 < acknowledged <= found <= acknowledged + sum(loads):
        raise SystemExit(f'{name}: {check}')
    print(f'{name}:', *(f'{rate:.0f}/s' for rate in rates[1:]), f'({check})', flush=True)
    return rates[1:]


def median_and_range(values: list[float], digits: int = 0) -> str:
    return (f'{statistics.median(values):,.{digits}f} '
            f'({min(values):,.{digits}f} to {max(values):,.{digits}f})')


def compare(given: argparse.Namespace) -> None:
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    print('Node.js', subprocess.check_output(['node', '--version'], text=True), end='')
    ours, theirs = [], []
    for _ in range(given.pairs):
        with restate(given.installed, not given.untuned) as total:
            theirs.append(measure('Restate', total, given.connections, given.seconds))
        with counter(given.counter) as total:
            ours.append(measure('counter.cc', total, given.connections, given.seconds))
    print('\n| connections | `counter.cc`, writes/s | Restate, writes/s | ratio |')
    print('|---|---|---|---|')
    for count, own, other in zip(given.connections, zip(*ours), zip(*theirs)):
        print(f'| {count:,} | {median_and_range(list(own))} | {median_and_range(list(other))} |',
              median_and_range([a / b for a, b in zip(own, other)], 1), '|')


def stop(number: int, _frame: object) -> None:
    """Unwinds, so that processes and folders go. A second signal would interrupt that."""
    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, signal.SIG_IGN)
    raise SystemExit(128 + number)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('counter', nargs='?', default=COUNTER,
                        help='the absolute path of another build of the counter')
    parser.add_argument('--pairs', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=20, help='of each measurement')
    parser.add_argument('--connections', type=int, nargs='+', default=[1, 64, 1024])
    parser.add_argument('--untuned', action='store_true', help="leave Restate's defaults")
    parser.add_argument('--installed', type=pathlib.Path, help=argparse.SUPPRESS)
    given = parser.parse_args()
    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, stop)
    if given.installed:
        compare(given)
        return
    for program in (given.counter, 'wrk', 'node', 'npm', 'unshare', 'ip'):
        if not shutil.which(program):
            raise SystemExit(f'{program} is missing')
    with tempfile.TemporaryDirectory(dir='/var/tmp') as directory:
        install(directory)
        with subprocess.Popen(['unshare', '--map-root-user', '--net', sys.executable, '-m',
                               'tools.bench.restate', f'--installed={directory}',
                               *sys.argv[1:]]) as inner:
            try:
                raise SystemExit(inner.wait())
            finally:
                inner.terminate()


if __name__ == '__main__':
    main()
