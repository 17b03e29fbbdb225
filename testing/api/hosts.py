"""Processes of shelves.cc, and requests to them."""

import contextlib
import http.client
import json
import os
import pathlib
import unittest
from typing import Any

from testing.process import nodes, programs

SHELVES = 'testing/api/shelves'

os.environ.setdefault('TROUPE_THREADS', '4')  # several strands and HTTP threads, on any machine


class Host(programs.Member):

    def __init__(self, test: unittest.TestCase, kind: str, number: int, raft_port: int,
                 *flags: str, program: str = SHELVES) -> None:
        self.api_port = nodes.free_ports()
        super().__init__(test, program, number, raft_port, *flags)
        self.command = ['env', f'AS={kind}', f'TROUPE_API_ADDRESS=127.0.0.1:{self.api_port}',
                        *self.command]

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection('127.0.0.1', self.api_port, timeout=150)

    def call(self, path: str, body: Any = None, method: str = 'POST',
             **headers: str) -> tuple[int, Any]:
        with contextlib.closing(self.connect()) as connection:
            return call_over(connection, path, body, method, **headers)

    def await_api(self, **headers: str) -> None:
        def serves() -> bool:
            with contextlib.suppress(ConnectionError):
                return self.call('/openapi.json', None, 'GET', **headers)[0] == 200
            return False
        nodes.await_until('the API', serves, 60)

    def log(self) -> str:
        return pathlib.Path(self.directory, 'log').read_text('utf-8', 'replace')


def call_over(connection: http.client.HTTPConnection, path: str, body: Any = None,
              method: str = 'POST', **headers: str) -> tuple[int, Any]:
    """A body that is no dict is sent as it is."""
    connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                       {name.replace('_', '-'): value for name, value in headers.items()})
    response = connection.getresponse()
    return response.status, json.load(response)


def make(test: unittest.TestCase, kind: str, count: int, *flags: str,
         program: str = SHELVES) -> list[Host]:
    port = nodes.free_ports(count)
    cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(count))
    return [Host(test, kind, i + 1, port + i, f'--troupe.cluster={cluster}', *flags,
                 program=program) for i in range(count)]


def start(test: unittest.TestCase, kind: str, count: int, *flags: str,
          program: str = SHELVES) -> list[Host]:
    hosts = [host.start() for host in make(test, kind, count, *flags, program=program)]
    for host in hosts:
        host.await_api()
    return hosts
