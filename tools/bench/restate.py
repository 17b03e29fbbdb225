"""The README's counter.cc and a workflow of five tasks beside Restate, under one wrk.

It needs wrk, npm, unshare and ip. Each system has three processes with fsync, of which one may
fail. Restate's handlers are JavaScript in a fourth process (npm/handlers.js). All run in a network
namespace with only loopback.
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
import uuid
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from tools.bench.counter_rates import (API, COUNTER, SCRIPT, counter_commands, http_load,
                                       three_processes)
from tools.bench.polling import wait_until
from tools.bench.workflows import SERVICE, run_load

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
Total = Callable[[], int]  # the sum of the counters


class Load(NamedTuple):
    unit: str
    program: str
    connections: list[int]
    handler_tuning: list[str]
    measure: Callable[[Total, list[int], int], list[float]]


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
def restate(directory: pathlib.Path, tuned: bool, load: Load) -> Iterator[Total]:
    if [name for _, name in socket.if_nameindex()] != ['lo']:
        raise SystemExit('Restate may run only in a network namespace with nothing but loopback.')
    server, = directory.glob('node_modules/@restatedev/restate-server-linux-*/bin/restate-server')
    tuning = ['RESTATE_LOGGING=WARN', *load.handler_tuning] if tuned else []
    commands = [['env', '-i', 'NODE_ENV=production', *tuning,
                 str(shutil.which('node')), f'{directory}/handlers.js', str(HANDLER_PORT)]]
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
        wait_until('runs end', lambda: [
            post(API, f'/steps/{uuid.uuid4()}/run', {'start': 0}) for _ in range(100)], seconds=90)
        yield lambda: restate_value('select sum(cast(value_utf8 as bigint)) from state')


@contextlib.contextmanager
def troupe(program: str) -> Iterator[Total]:
    with three_processes(counter_commands(program)):
        time.sleep(5)  # until the shards exist, and their leaders are spread
        yield lambda: sum(post(API, f'/counter/{key}/total', {}) for key in range(KEYS))


def measure_writes(total: Total, connections: list[int], seconds: int) -> list[float]:
    """Returns the rates, if the counters hold the acknowledged writes."""
    loads = [64, *connections]  # The first warms up, above all the compiler of Node.js.
    rates, acknowledged = [], 0
    for count in loads:
        rate, responses = http_load(count, seconds, TYPED_SCRIPT)
        rates.append(rate)
        acknowledged += responses
        time.sleep(1)  # wrk leaves up to one write for each connection under way
    found = total()
    if not 0 < acknowledged <= found <= acknowledged + sum(loads):
        raise SystemExit(f'{acknowledged} writes acknowledged, sum of the counters {found}')
    return rates[1:]


def measure_runs(_total: Total, connections: list[int], seconds: int) -> list[float]:
    """Returns the rates. The load checks each result."""
    rates = []
    for count in [64, *connections]:
        rates.append(run_load(count, seconds)[0])
        time.sleep(1)
    return rates[1:]


LOADS = {
    'counter': Load('writes/s', COUNTER, [1, 64, 1024], ['REQUEST_RESPONSE=1'], measure_writes),
    'workflow': Load('runs/s', SERVICE, [1, 16, 256], [], measure_runs),
}


def median_and_range(values: list[float], digits: int = 0) -> str:
    return (f'{statistics.median(values):,.{digits}f} '
            f'({min(values):,.{digits}f} to {max(values):,.{digits}f})')


def compare(load: Load, given: argparse.Namespace) -> None:
    connections = given.connections or load.connections
    ours, theirs = [], []
    for _ in range(given.pairs):
        with restate(given.installed, not given.untuned, load) as total:
            theirs.append(load.measure(total, connections, given.seconds))
        with troupe(given.program or load.program) as total:
            ours.append(load.measure(total, connections, given.seconds))
        print('Troupe:', *(f'{rate:.0f}' for rate in ours[-1]),
              'Restate:', *(f'{rate:.0f}' for rate in theirs[-1]), flush=True)
    print(f'\n| connections | Troupe, {load.unit} | Restate, {load.unit} | ratio |')
    print('|---|---|---|---|')
    for count, own, other in zip(connections, zip(*ours), zip(*theirs)):
        print(f'| {count:,} | {median_and_range(list(own))} | {median_and_range(list(other))} |',
              median_and_range([a / b for a, b in zip(own, other)], 1), '|')


def compare_all(given: argparse.Namespace) -> None:
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    print('Node.js', subprocess.check_output(['node', '--version'], text=True), end='')
    for name in [given.only] if given.only else LOADS:
        compare(LOADS[name], given)


def stop(number: int, _frame: object) -> None:
    """Unwinds, so that processes and folders go. A second signal would interrupt that."""
    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, signal.SIG_IGN)
    raise SystemExit(128 + number)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--only', choices=LOADS)
    parser.add_argument('--program', help="the absolute path of another build of Troupe's side")
    parser.add_argument('--pairs', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=20, help='of each measurement')
    parser.add_argument('--connections', type=int, nargs='+')
    parser.add_argument('--untuned', action='store_true', help="leave Restate's defaults")
    parser.add_argument('--installed', type=pathlib.Path, help=argparse.SUPPRESS)
    given = parser.parse_args()
    for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(each, stop)
    if given.installed:
        compare_all(given)
        return
    for program in (given.program or COUNTER, 'wrk', 'node', 'npm', 'unshare', 'ip'):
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
