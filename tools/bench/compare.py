"""Troupe, etcd and Redis on this machine, in turns: what clients get of each, and what it costs.

Troupe and etcd have three nodes, Redis is alone. Each write is on the disk before it is answered.
"""

import contextlib
import dataclasses
import glob
import json
import os
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator

ROUNDS = 3
VALUE = b'x' * 16
BENCH = os.path.abspath('tools/bench/bench')
# Debian's redis-tools has the server under another name; redis-server would start a service.
REDIS = '/usr/bin/redis-check-rdb'


@dataclasses.dataclass(frozen=True)
class Load:
    """What the clients do. Each awaits the answers to its batch."""
    name: str
    command: str
    clients: int
    operations: int
    batch: int = 1
    flags: tuple[str, ...] = ()  # more for //tools:bench


LOADS = (Load('1 client, SET', 'set', 1, 3_000),
         Load('50 clients, SET', 'set', 50, 60_000),
         Load('1,000 clients, SET', 'set', 1000, 100_000),
         Load('32 clients, 64 SETs at a time', 'set', 32, 2_000_000, 64),
         Load('1 client, GET', 'get', 1, 10_000),
         Load('50 clients, GET', 'get', 50, 100_000))


@dataclasses.dataclass(frozen=True)
class Result:
    """Commands a second, the median latency, and the CPU of all servers for one command."""
    rate: float
    median_us: float
    cpu_us: float


@contextlib.contextmanager
def running(*commands: list[str], program: str | None = None) -> Iterator[list[int]]:
    """Runs servers and yields their process ids. What they said is printed after a failure."""
    with contextlib.ExitStack() as stack:
        log = stack.enter_context(tempfile.TemporaryFile('a+', errors='replace'))
        pids = []
        for command in commands:
            server = stack.enter_context(
                subprocess.Popen(command, executable=program, stdout=log, stderr=log))
            stack.callback(server.kill)
            pids.append(server.pid)
        try:
            yield pids
        except (OSError, subprocess.SubprocessError):
            log.seek(0)
            sys.stderr.write(log.read())
            raise


def free_ports(count: int) -> list[int]:
    """Returns ports that nobody uses now. All are held until all are found, so they differ."""
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(('127.0.0.1', 0))).getsockname()[1]
                 for _ in range(count)]
    return ports


def await_answer(ask: Callable[[], object]) -> None:
    """Returns as soon as `ask` returns something true and does not fail."""
    deadline = time.monotonic() + 20
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if ask():
                return
        time.sleep(0.02)
    raise TimeoutError('a server does not serve within 20 s')


def bench(load: Load, *flags: str) -> Result:
    """Runs //tools:bench with Redis clients."""
    done = subprocess.run(
        [BENCH, '--clients_over=resp', f'--command={load.command}', f'--clients={load.clients}',
         f'--operations={load.operations}', f'--batch={load.batch}',
         f'--value_bytes={len(VALUE)}', '--runs=1', *load.flags, *flags],
        stdout=subprocess.PIPE, timeout=300, check=True, text=True)
    _, rate, _, cpu, median, *_ = done.stdout.splitlines()[1].split()
    return Result(float(rate), float(median), float(cpu))


def measure_troupe(load: Load) -> Result:
    """Measures three nodes."""
    return bench(load)


@contextlib.contextmanager
def redis() -> Iterator[tuple[int, int]]:
    """Runs one Redis that syncs before it answers, and yields its port and process id."""
    port, = free_ports(1)
    with tempfile.TemporaryDirectory() as directory, running(
            ['redis-server', '--port', str(port), '--bind', '127.0.0.1', '--dir', directory,
             '--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
            program=REDIS) as pids:
        await_answer(lambda: socket.create_connection(('127.0.0.1', port)))
        yield port, pids[0]


def measure_redis(load: Load) -> Result:
    """Measures one Redis."""
    with redis() as (port, pid):
        return bench(load, f'--server=127.0.0.1:{port}', f'--server_pids={pid}')


def cpu_seconds(pids: list[int]) -> float:
    """Returns what the processes have used so far."""
    ticks = 0
    for pid in pids:
        with open(f'/proc/{pid}/stat', encoding='ascii') as file:
            ticks += sum(map(int, file.read().rsplit(')', 1)[1].split()[11:13]))
    return ticks / os.sysconf('SC_CLK_TCK')


class Etcd:
    """Measures three nodes of etcd with h2load, since gRPC is HTTP/2. All clients use one key."""

    def __init__(self, directory: str) -> None:
        self._directory = directory
        self._program = shutil.which('etcd') or self._unpack()

    def _unpack(self) -> str:
        """Fetches Debian's package, but does not install it: that would start a service."""
        subprocess.run(['apt-get', 'download', 'etcd-server'], cwd=self._directory, check=True,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=120)
        package, = glob.glob(f'{self._directory}/etcd-server*.deb')
        subprocess.run(['dpkg-deb', '--extract', package, self._directory], check=True, timeout=60)
        return f'{self._directory}/usr/bin/etcd'

    def _node(self, number: int, data: str, peers: list[int], port: int) -> list[str]:
        cluster = ','.join(f'n{i}=http://127.0.0.1:{peer}' for i, peer in enumerate(peers))
        peer, client = (f'http://127.0.0.1:{p}' for p in (peers[number], port))
        return [self._program, '--name', f'n{number}', '--data-dir', f'{data}/{number}',
                '--initial-cluster', cluster, '--initial-advertise-peer-urls', peer,
                '--listen-peer-urls', peer, '--advertise-client-urls', client,
                '--listen-client-urls', client]

    @staticmethod
    def _leads(port: int) -> bool:
        with urllib.request.urlopen(urllib.request.Request(
                f'http://127.0.0.1:{port}/v3/maintenance/status', b'{}'), timeout=5) as answer:
            status = json.load(answer)
            return bool(status.get('leader') == status['header']['member_id'])

    def _request(self, load: Load) -> tuple[str, str]:
        """Returns the method, and a file with the message: fields 1 and 2 are key and value."""
        message = b'\x0a\x03key'
        if load.command == 'set':
            message += b'\x12' + bytes([len(VALUE)]) + VALUE
        with open(f'{self._directory}/message', 'wb') as file:
            file.write(b'\0' + len(message).to_bytes(4, 'big') + message)
        return 'Put' if load.command == 'set' else 'Range', file.name

    def measure(self, load: Load) -> Result | None:
        """Measures the leader; None for pipelines, which gRPC does not have."""
        if load.batch > 1:
            return None
        ports = free_ports(6)
        peers, clients = ports[:3], ports[3:]
        method, message = self._request(load)
        log = f'{self._directory}/requests'
        with tempfile.TemporaryDirectory(dir=self._directory) as data, running(
                *(self._node(i, data, peers, clients[i]) for i in range(3))) as pids:
            await_answer(lambda: any([self._leads(port) for port in clients]))
            leader = next(port for port in clients if self._leads(port))
            before = cpu_seconds(pids)
            start = time.monotonic()
            subprocess.run(
                ['h2load', f'--clients={load.clients}', f'--requests={load.operations}',
                 '--max-concurrent-streams=1', f'--data={message}', f'--log-file={log}',
                 '--header=content-type: application/grpc', '--header=te: trailers',
                 f'http://127.0.0.1:{leader}/etcdserverpb.KV/{method}'],
                check=True, timeout=300, stdout=subprocess.DEVNULL)
            seconds = time.monotonic() - start
            cpu = cpu_seconds(pids) - before
        with open(log, encoding='ascii') as file:
            median = statistics.median(int(line.split()[2]) for line in file)
        os.remove(log)
        return Result(load.operations / seconds, median, cpu / load.operations * 1e6)


def text_of(results: list[Result | None]) -> str:
    """Returns a cell of the table, with the medians."""
    known = [r for r in results if r]
    if not known:
        return ''
    rate, median, cpu = (statistics.median(getattr(r, field) for r in known)
                         for field in ('rate', 'median_us', 'cpu_us'))
    speed = f'{rate / 1000:.1f} k/s' if rate >= 500 else f'{rate:.0f}/s'
    return f'{speed}, {median / 1000:.2f} ms, {cpu:.0f} µs'


def print_row(*cells: str) -> None:
    """Prints a row of a Markdown table."""
    print('|', ' | '.join(cells), '|', flush=True)


def main() -> None:
    """Prints a Markdown table: rate, median latency, CPU of all servers for a command."""
    if not shutil.which('h2load'):
        sys.exit('compare: h2load is missing: apt-get install nghttp2-client')
    with tempfile.TemporaryDirectory() as directory:
        subjects: dict[str, Callable[[Load], Result | None]] = {
            'Troupe, 3 nodes': measure_troupe,
            'etcd, 3 nodes': Etcd(directory).measure,
            'Redis, 1 node': measure_redis}
        print_row('', *subjects)
        print_row(*['---'] * (len(subjects) + 1))
        for load in LOADS:
            rounds = [[measure(load) for measure in subjects.values()] for _ in range(ROUNDS)]
            print_row(load.name, *(text_of(list(results)) for results in zip(*rounds)))


if __name__ == '__main__':
    main()
