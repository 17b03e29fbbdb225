"""Troupe, etcd and Redis on this machine, in turns: what clients get of each, and what it costs.

Troupe and etcd have three nodes. Redis is alone, or has two replicas for which it does not wait.
Each write is on the disk before it is answered. A second table has Troupe beside that replicated
Redis, under redis-benchmark, and the memory of both.
"""

import argparse
import contextlib
import csv
import dataclasses
import functools
import glob
import json
import os
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterable, Iterator

ROUNDS = 3
VALUE = b'x' * 16
BENCH = os.path.abspath('tools/bench/bench')
NODE = os.path.abspath('tools/node/node')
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


@dataclasses.dataclass(frozen=True)
class Servers:
    """The port of the one that takes writes, and the process ids of all, with its own first."""
    port: int
    pids: list[int]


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


def ask(port: int, *words: str) -> str:
    """Returns the answer to a command, or nothing."""
    return subprocess.run(['redis-cli', '-p', str(port), *words],
                          capture_output=True, check=False, text=True, timeout=30).stdout


@contextlib.contextmanager
def troupe(node: str, *flags: str) -> Iterator[Servers]:
    """Runs three nodes."""
    free = free_ports(6)
    rafts, ports = free[:3], free[3:]
    cluster = ','.join(f'{i}=127.0.0.1:{raft}' for i, raft in enumerate(rafts, 1))
    with tempfile.TemporaryDirectory() as directory, running(*(
            [node, f'--id={i}', f'--cluster={cluster}', f'--client_address=127.0.0.1:{port}',
             f'--data_dir={directory}/{i}', '--http_address=', *flags]
            for i, port in enumerate(ports, 1))) as pids:
        def leaders() -> list[int]:
            return [i for i, port in enumerate(ports) if '"role":"leader"' in ask(port, 'STATUS')]
        await_answer(leaders)
        first = leaders()[0]
        yield Servers(ports[first], pids[first:] + pids[:first])


@contextlib.contextmanager
def redis(*flags: str) -> Iterator[tuple[int, int]]:
    """Runs one Redis that syncs before it answers, and yields its port and process id."""
    port, = free_ports(1)
    with tempfile.TemporaryDirectory() as directory, running(
            ['redis-server', '--port', str(port), '--bind', '127.0.0.1', '--dir', directory,
             '--save', '', '--appendonly', 'yes', '--appendfsync', 'always', *flags],
            program=REDIS) as pids:
        await_answer(lambda: socket.create_connection(('127.0.0.1', port)))
        yield port, pids[0]


@contextlib.contextmanager
def replicated_redis(replicas: int = 2) -> Iterator[Servers]:
    """Runs such a Redis with replicas, which sync as it does."""
    with contextlib.ExitStack() as stack:
        port, pid = stack.enter_context(redis('--repl-diskless-sync-delay', '0'))
        others = [stack.enter_context(redis('--replicaof', '127.0.0.1', str(port)))
                  for _ in range(replicas)]
        # A replica gets no writes until it has acknowledged its copy, and syncs none until it has
        # written that copy to its own file.
        for other, _ in others:
            await_answer(functools.partial(is_replicating, port, other))
        yield Servers(port, [pid, *(other for _, other in others)])


def is_replicating(master: int, replica: int) -> bool:
    """Returns whether a new write reaches the replica, and it has no file left to rewrite."""
    count = ask(master, 'INCR', 'ready')
    return count == ask(replica, 'GET', 'ready') and not re.search(
        r'aof_rewrite_(in_progress|scheduled):1', ask(replica, 'INFO', 'persistence'))


def measure_redis(replicas: int, load: Load) -> Result:
    """Measures one Redis; the CPU of its replicas counts."""
    with replicated_redis(replicas) as servers:
        return bench(load, f'--server=127.0.0.1:{servers.port}',
                     f'--server_pids={",".join(map(str, servers.pids))}')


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


def redis_benchmark(test: str, clients: int, batch: int, requests: int,
                    servers: Servers) -> dict[str, float]:
    """Returns the figures of one test of redis-benchmark, by their units."""
    before = cpu_seconds(servers.pids)
    done = subprocess.run(
        ['redis-benchmark', '-p', str(servers.port), '-t', test, '-r', '100000', '-c', str(clients),
         '-P', str(batch), '-n', str(requests), '--csv'],
        capture_output=True, check=True, text=True, timeout=300)
    cpu = cpu_seconds(servers.pids) - before
    row, = csv.DictReader(done.stdout.splitlines())
    return {'k/s': float(row['rps']) / 1000, 'p99, ms': float(row['p99_latency_ms']),
            'CPU, µs': cpu / requests * 1e6}


def memory(commands: Callable[[], Iterable[str]], servers: Servers) -> dict[str, float]:
    """Returns the resident memory of the leader or master after the commands.

    Its private part lacks the clean pages of the program and its libraries, which processes share.
    """
    subprocess.run(['redis-cli', '-p', str(servers.port), '--pipe'], input='\r\n'.join(
        [*commands(), '']), stdout=subprocess.DEVNULL, check=True, text=True, timeout=300)
    time.sleep(1)  # for what is freed in the background
    with open(f'/proc/{servers.pids[0]}/statm', encoding='ascii') as file:
        resident, shared = (int(pages) * os.sysconf('SC_PAGE_SIZE') / 2**20
                            for pages in file.read().split()[1:3])
    return {'MiB': resident, 'private MiB': resident - shared}


def small_strings() -> Iterable[str]:
    """Returns commands for a million keys and values of 16 bytes each."""
    return (f'SET key:{i:012} {VALUE.decode()}' for i in range(1_000_000))


def small_sorted_sets() -> Iterable[str]:
    """Returns commands for 100,000 sorted sets of 10 members."""
    return (f'ZADD key:{i:012} {(i + 7 * n) % 1000} member:{n}'
            for i in range(100_000) for n in range(10))


Trial = Callable[[Servers], dict[str, float]]
PIPELINED_SET: Trial = functools.partial(redis_benchmark, 'set', 32, 64, 1_000_000)
TRIALS: dict[str, Trial] = {
    'SET, -c 1': functools.partial(redis_benchmark, 'set', 1, 1, 3_000),
    'SET, -c 50': functools.partial(redis_benchmark, 'set', 50, 1, 60_000),
    'SET, -c 32 -P 64': PIPELINED_SET,
    'HSET, -c 32 -P 64': functools.partial(redis_benchmark, 'hset', 32, 64, 1_000_000),
    'ZADD, -c 32 -P 64': functools.partial(redis_benchmark, 'zadd', 32, 64, 500_000),
    'memory, 1 M small strings': functools.partial(memory, small_strings),
    'memory, 100,000 sorted sets of 10': functools.partial(memory, small_sorted_sets)}
Start = Callable[[], contextlib.AbstractContextManager[Servers]]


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


def print_head(*cells: str) -> None:
    """Begins a Markdown table."""
    print()
    print_row(*cells)
    print_row(*['---'] * len(cells))


def compare_all(loads: list[Load], node: str) -> None:
    """Prints a table: rate, median latency, CPU of all servers for a command."""
    if not shutil.which('h2load'):
        sys.exit('compare: h2load is missing: apt-get install nghttp2-client')
    with tempfile.TemporaryDirectory() as directory:
        subjects: dict[str, Callable[[Load], Result | None]] = {
            'Troupe, 3 nodes': lambda load: bench(load, f'--node={node}'),
            'etcd, 3 nodes': Etcd(directory).measure,
            'Redis, 1 node': functools.partial(measure_redis, 0),
            'Redis, 2 replicas': functools.partial(measure_redis, 2)}
        print_head('', *subjects)
        for load in loads:
            rounds = [[measure(load) for measure in subjects.values()] for _ in range(ROUNDS)]
            print_row(load.name, *(text_of(list(results)) for results in zip(*rounds)))


def compare_two(trials: dict[str, Trial], subjects: dict[str, Start]) -> None:
    """Prints a table: the medians of two subjects, and the median and range of their ratios."""
    def run(trial: Trial, start: Start) -> dict[str, float]:
        with start() as servers:
            return trial(servers)

    if trials:
        print_head('', '', *subjects, 'ratio')
    for name, trial in trials.items():
        rounds = [[run(trial, start) for start in subjects.values()] for _ in range(ROUNDS)]
        for unit in rounds[0][0]:
            pairs = [(ours[unit], theirs[unit]) for ours, theirs in rounds]
            ratios = [ours / theirs for ours, theirs in pairs]
            print_row(name, unit, *(f'{statistics.median(each):.1f}' for each in zip(*pairs)),
                      f'{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})')


def main() -> None:
    """Prints Markdown tables."""
    parser = argparse.ArgumentParser(prog='compare', description=__doc__)
    parser.add_argument('--only', default='',
                        help='a regular expression: the rows whose names it is found in')
    parser.add_argument('--node', default=NODE, help='the absolute path of another version')
    flags = parser.parse_args()

    def chosen(trials: dict[str, Trial]) -> dict[str, Trial]:
        return {name: trial for name, trial in trials.items() if re.search(flags.only, name)}

    if loads := [load for load in LOADS if re.search(flags.only, load.name)]:
        compare_all(loads, flags.node)
    in_memory = functools.partial(troupe, flags.node)
    compare_two(chosen(TRIALS),
                {'Troupe, 3 nodes': in_memory, 'Redis, 2 replicas': replicated_redis})
    compare_two(chosen({'RocksDB, SET, -c 32 -P 64': PIPELINED_SET}),
                {'on RocksDB': functools.partial(troupe, flags.node, '--machine=rocksdb'),
                 'in memory': in_memory})


if __name__ == '__main__':
    main()
