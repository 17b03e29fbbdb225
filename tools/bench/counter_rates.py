"""The README's counter.cc as it is written, beside INCR at the Redis node. It needs wrk.

Each has three processes with fsync, and 10,000 keys. They use the ports 7371 to 7383.
"""
import argparse
import contextlib
import re
import resource
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator

from tools.bench.wrk_report import rate_and_count

COUNTER = 'tools/examples/counter'
NODE = 'tools/node/node'
PORT = 7370
API = f'127.0.0.1:{PORT + 10}'
SCRIPT = r"""
function request()
  return 'POST /counter/' .. math.random(0, 9999) .. '/add HTTP/1.1\r\nHost: localhost\r\n' ..
         'Content-Length: 12\r\n\r\n{"amount":1}'
end
"""


@contextlib.contextmanager
def three_processes(commands: list[list[str]]) -> Iterator[list[int]]:
    """Yields their ids. In a command, DATA stands for a new directory."""
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(dir='/var/tmp'))
        pids = []
        for number, command in enumerate(commands):
            process = stack.enter_context(subprocess.Popen(
                [word.replace('DATA', f'{directory}/{number}') for word in command],
                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
            stack.callback(process.kill)
            pids.append(process.pid)
        yield pids


def cpu_seconds(pids: list[int]) -> float:
    # The id of a process's clock, as clock_getcpuclockid makes it.
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def http_load(connections: int, seconds: int, lua: str = SCRIPT,
              api: str = API) -> tuple[float, int]:
    """Returns the rate and the number of the responses. Exits if a request has failed."""
    with tempfile.NamedTemporaryFile('w', encoding='ascii') as script:
        script.write(lua)
        script.flush()
        report = subprocess.check_output(
            ['wrk', '-t1', f'-c{connections}', f'-d{seconds}s', '--timeout=60s', f'-s{script.name}',
             f'http://{api}'], text=True)
    return rate_and_count(report)


def http_rate(connections: int, seconds: int) -> float:
    return http_load(connections, seconds)[0]


def cluster_at(port: int) -> str:
    return ','.join(f'{i}=127.0.0.1:{port + i}' for i in (1, 2, 3))


def counter_commands(program: str, port: int = PORT) -> list[list[str]]:
    """The first host serves HTTP at `port` + 10."""
    api = f'--troupe.api-address=127.0.0.1:{port + 10}'
    return [[program, f'--troupe.id={i}', f'--troupe.cluster={cluster_at(port)}',
             '--troupe.data-dir=DATA', *([api] if i == 1 else [])] for i in (1, 2, 3)]


def measure_counter(program: str, connections: list[int], seconds: int) -> list[float]:
    """Returns the rates, and then the share of a core that one idle host takes, in per cent."""
    with three_processes(counter_commands(program)) as pids:
        time.sleep(5)  # until the shards exist, and their leaders are spread
        http_rate(64, 1)
        rates = [http_rate(count, seconds) for count in connections]
        time.sleep(2)
        before = cpu_seconds(pids)
        time.sleep(seconds)
        return [*rates, 100 * (cpu_seconds(pids) - before) / seconds / len(pids)]


def incr_rate(port: int, connections: int, requests: int) -> float:
    report = subprocess.check_output(
        ['redis-benchmark', '-p', str(port), '-t', 'incr', '-r', '10000', '-c', str(connections),
         '-n', str(requests), '--csv'], text=True, stderr=subprocess.DEVNULL)
    return float(re.findall(r'"INCR","([^"]+)"', report)[0])


def measure_node(connections: list[int], seconds: int) -> list[float]:
    """The client talks to a follower, as that of the counter does for most shards."""
    commands = [[NODE, f'--id={i}', f'--cluster={cluster_at(PORT)}', '--data_dir=DATA',
                 f'--client_address=127.0.0.1:{7380 + i}'] for i in (1, 2, 3)]
    with three_processes(commands):
        time.sleep(3)
        follower = next(port for port in (7381, 7382, 7383) if subprocess.check_output(
            ['redis-cli', '-p', str(port), 'role'], text=True).startswith('slave'))
        estimates = [incr_rate(follower, count, 500 + 20 * count) for count in connections]
        return [incr_rate(follower, count, int(rate * seconds))
                for count, rate in zip(connections, estimates)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('others', nargs='*', help='absolute paths of other builds of the counter')
    parser.add_argument('--pairs', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=5, help='of each measurement')
    parser.add_argument('--connections', type=int, nargs='+', default=[1, 64, 1024])
    given = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    results: dict[str, list[list[float]]] = {program: [] for program in [COUNTER, *given.others]}
    for _ in range(given.pairs):
        of_node = measure_node(given.connections, given.seconds)
        print('Redis node:', *(f'{rate:.0f}/s' for rate in of_node), flush=True)
        for program, rows in results.items():
            *rates, idle = measure_counter(program, given.connections, given.seconds)
            print(f'{program}:', *(f'{rate:.0f}/s' for rate in rates), f'idle {idle:.1f} %',
                  flush=True)
            rows.append([*(own / other for own, other in zip(rates, of_node)), idle])
    for program, rows in results.items():
        *ratios, idle = [statistics.median(column) for column in zip(*rows)]
        print(f'{program}: median ratios', *(f'{r:.2f}' for r in ratios), f'idle {idle:.1f} %')


if __name__ == '__main__':
    main()
