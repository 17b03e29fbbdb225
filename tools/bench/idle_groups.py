"""What idle groups cost three processes, and how soon all serve after one of these is killed."""

import argparse
import contextlib
import os
import pathlib
import subprocess
import tempfile
import time

from tools.bench.compare import free_ports

MEASURED_SECONDS = 10
COLUMNS = ('groups', 'CPU of a process', 'memory a group', 'disk a group', 'threads', 'sockets',
           'all elected after', 'all written after', 'restart')


class Host:
    """One process of idle_host."""

    def __init__(self, program: str, number: int, cluster: str, folder: str) -> None:
        self.data = pathlib.Path(f'{folder}/{number}')
        self.command = [program, f'--troupe.id={number}', f'--troupe.cluster={cluster}',
                        f'--troupe.data-dir={self.data}']
        self.start()

    def start(self) -> None:
        with open(f'{self.data}.log', 'a', encoding='utf-8') as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, text=True,
                                            stdout=subprocess.PIPE, stderr=log)
        self.proc = pathlib.Path(f'/proc/{self.process.pid}')
        self.expect('OK')

    def kill(self) -> None:
        self.process.kill()
        self.process.communicate()

    def tell(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def answer(self) -> str:
        assert self.process.stdout is not None
        return self.process.stdout.readline().strip()

    def expect(self, line: str) -> None:
        if (said := self.answer()) != line:
            raise RuntimeError(f'{self.command[1]} said {said!r}')

    def counts(self) -> list[int]:
        """Its replicas that lead, and those that sleep."""
        self.tell('count')
        return [int(word) for word in self.answer().split()]

    def cpu_seconds(self) -> float:
        fields = (self.proc / 'stat').read_text().rpartition(')')[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf('SC_CLK_TCK')

    def memory(self) -> int:
        return int((self.proc / 'statm').read_text().split()[1]) * os.sysconf('SC_PAGE_SIZE')

    def disk(self) -> int:
        return sum(path.stat().st_blocks * 512 for path in self.data.rglob('*'))

    def threads(self) -> int:
        return len(list((self.proc / 'task').iterdir()))

    def sockets(self) -> int:
        links = [os.path.realpath(fd) for fd in (self.proc / 'fd').iterdir()]
        return sum('socket:' in link for link in links)


def await_leaders(hosts: list[Host], groups: int, at_rest: bool) -> None:
    """With `at_rest`, until the leaders are spread and all replicas sleep."""
    for _ in range(3000):
        leading, sleeping = zip(*(host.counts() for host in hosts))
        rests = min(sleeping) == groups and max(leading) <= min(leading) + 1
        if sum(leading) == groups and (rests or not at_rest):
            return
        time.sleep(0.5 if at_rest else 0.1)
    raise RuntimeError(f'{leading} lead and {sleeping} sleep')


def idle_costs(hosts: list[Host], groups: int) -> list[str]:
    """Of the process that has the most, with all that it needs without any group."""
    time.sleep(MEASURED_SECONDS)  # for the checkpoint
    before = [host.cpu_seconds() for host in hosts]
    time.sleep(MEASURED_SECONDS)
    cpu = max(host.cpu_seconds() - start for host, start in zip(hosts, before))
    return [f'{100 * cpu / MEASURED_SECONDS:.1f} %',
            f'{max(host.memory() for host in hosts) // groups >> 10} KiB',
            f'{max(host.disk() for host in hosts) // groups >> 10} KiB',
            str(max(host.threads() for host in hosts)), str(max(host.sockets() for host in hosts))]


def failover(hosts: list[Host], groups: int, writes: bool) -> list[float]:
    """Seconds until all groups have a leader, or have taken a write; and until the host is back."""
    start = time.monotonic()
    hosts[2].kill()
    if writes:
        hosts[0].tell('write')
        hosts[0].expect('0')
    else:
        await_leaders(hosts[:2], groups, at_rest=False)
    served = time.monotonic()
    hosts[2].start()
    back = time.monotonic()
    await_leaders(hosts, groups, at_rest=True)
    return [served - start, back - served]


def measure(program: str, groups: int, folder: str) -> list[str]:
    cluster = ','.join(f'{i + 1}=127.0.0.1:{port}' for i, port in enumerate(free_ports(3)))
    with contextlib.ExitStack() as running:
        hosts = []
        for number in 1, 2, 3:
            hosts.append(Host(program, number, cluster, folder))
            running.callback(hosts[-1].kill)
        for first, host in enumerate(hosts):
            host.tell(f'create {first} {len(hosts)} {groups}')
        for host in hosts:
            host.expect('OK')
        hosts[0].tell('write')
        hosts[0].expect('0')
        await_leaders(hosts, groups, at_rest=True)
        costs = idle_costs(hosts, groups)
        elected, restart = failover(hosts, groups, writes=False)
        written, _ = failover(hosts, groups, writes=True)
    return [f'{groups:,}', *costs, *(f'{took:.1f} s' for took in (elected, written, restart))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('groups', type=int, nargs='*', default=[100, 1000])
    parser.add_argument('--host', default='tools/bench/idle_host', help='the program')
    parser.add_argument('--dir', help='keeps data and logs there')
    flags = parser.parse_args()
    print('| ' + ' | '.join(COLUMNS) + ' |\n' + '|---' * len(COLUMNS) + '|', flush=True)
    for groups in flags.groups:
        with tempfile.TemporaryDirectory() as temporary:
            folder = f'{flags.dir or temporary}/{groups}'
            os.makedirs(folder)
            print('| ' + ' | '.join(measure(flags.host, groups, folder)) + ' |', flush=True)


if __name__ == '__main__':
    main()
