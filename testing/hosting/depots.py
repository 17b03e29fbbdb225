"""Hosts and clients of the program `depot`."""

import pathlib
import re
import signal
import unittest
from typing import Self

from testing.process import nodes, pages, programs

PROGRAM = 'testing/hosting/depot'


class Host(programs.Member):

    def __init__(self, test: unittest.TestCase, number: int, first_port: int, *flags: str) -> None:
        """Hosts 1 to 3 are the `cluster`."""
        cluster = ','.join(f'{i + 1}=127.0.0.1:{first_port + i}' for i in range(3))
        port = first_port + number - 1
        self.http_port = nodes.free_ports()
        super().__init__(test, PROGRAM, number, port, f'--troupe.cluster={cluster}',
                         f'--troupe.address=127.0.0.1:{port}',
                         f'--troupe.http-address=127.0.0.1:{self.http_port}', *flags)

    def get(self, path: str) -> tuple[int, str]:
        """The status is 0 while nothing listens."""
        try:
            return pages.get(self.http_port, path)
        except OSError as error:
            return 0, str(error)

    def metric(self, name: str) -> float:
        """Returns -1 if there is no such series."""
        found = re.search(f'^{re.escape(name)} (.*)', self.get('/metrics')[1], re.MULTILINE)
        return float(found[1]) if found else -1

    def await_ready(self) -> Self:
        nodes.await_until(f'host {self.number} is ready', lambda: self.get('/readyz')[0] == 200, 90)
        return self

    def terminate(self) -> int:
        """Returns the exit code."""
        assert self.process is not None
        self.process.send_signal(signal.SIGTERM)
        return self.end()

    def log(self) -> str:
        return pathlib.Path(self.directory, 'log').read_text('utf-8', 'replace')


def three_hosts(test: unittest.TestCase, groups: int, *flags: str) -> list[Host]:
    """Returns them when they are ready. The next two ports are free for further hosts."""
    port = nodes.free_ports(5)
    hosts = [Host(test, number, port, f'--groups={groups}', *flags).start() for number in (1, 2, 3)]
    for host in hosts:
        nodes.await_until('all groups', lambda h=host: h.metric('troupe_groups') == groups, 120)
        host.await_ready()
    return hosts


class Client(programs.Program):

    def __init__(self, test: unittest.TestCase, given: Host, groups: int, *flags: str) -> None:
        super().__init__(test, PROGRAM, f'--hosts=127.0.0.1:{given.raft_port}',
                         f'--groups={groups}', *flags)

    def counts(self) -> tuple[int, int]:
        """Returns how many requests of its load were answered, and how many failed."""
        answered, failed = re.findall(r'\d+', self.ask('report'))
        return int(answered), int(failed)

    def await_progress(self, requests: int) -> None:
        wanted = self.counts()[0] + requests
        nodes.await_until('the load goes on', lambda: self.counts()[0] >= wanted, 90)
