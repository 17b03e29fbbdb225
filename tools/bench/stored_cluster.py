"""Hosts of stored_service.cc, and the loads of entity_store.py on them. It needs wrk."""

import contextlib
import http.client
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import threading
import time
import uuid
from collections.abc import Iterator
from typing import Any

from tools.bench.polling import wait_until
from tools.bench.wrk_report import rate_and_count

PROGRAM = 'tools/bench/stored_service'
CTL = 'tools/ctl/ctl'
SCRIPT = r"""
local n = -1
math.randomseed(os.time())
function request()
  n = n + 1
  return 'POST ' .. PATH .. ' HTTP/1.1\r\nHost: localhost\r\nContent-Length: LENGTH\r\n\r\nBODY'
end
"""


class Cluster:
    """Host N has the ports `base` + N and `base` + 10 + N. Requests go to the first host."""

    def __init__(self, directory: str, base: int, flags: list[str]) -> None:
        self.directory, self.base, self.flags = directory, base, flags
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.peak_bytes = 0  # of the processes that have ended

    def start(self, number: int) -> None:
        first = ','.join(f'{i}=127.0.0.1:{self.base + i}' for i in (1, 2, 3))
        place = ([f'--troupe.id={number}', f'--troupe.cluster={first}'] if number <= 3 else
                 [f'--troupe.address=127.0.0.1:{self.base + number}',
                  f'--troupe.join=127.0.0.1:{self.base + 1}'])
        with open(f'{self.directory}/{number}.log', 'ab') as log:
            self.processes[number] = subprocess.Popen(
                [PROGRAM, *place, *self.flags, f'--troupe.data-dir={self.directory}/{number}',
                 f'--troupe.api-address=127.0.0.1:{self.base + 10 + number}'],
                stdout=log, stderr=log)

    def kill(self, number: int, loses_data: bool = False) -> None:
        self.peak_bytes = self.peak_memory()
        with self.processes.pop(number) as process:
            process.kill()
        if loses_data:
            shutil.rmtree(f'{self.directory}/{number}')

    def memory(self, field: str = 'VmRSS') -> int:
        """Of the host that has the most."""
        texts = [pathlib.Path(f'/proc/{p.pid}/status').read_text('ascii')
                 for p in self.processes.values()]
        return max(1024 * int(n) for text in texts for n in re.findall(field + r':\s*(\d+)', text))

    def peak_memory(self) -> int:
        return max(self.peak_bytes, self.memory('VmHWM'))

    def ctl(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([CTL, f'--node=127.0.0.1:{self.base + 1}', *words], check=False,
                              capture_output=True, text=True)

    def await_health(self) -> float:
        return wait_until('the cluster is healthy', lambda: self.ctl('health').returncode == 0)

    def connect(self) -> contextlib.closing[http.client.HTTPConnection]:
        return contextlib.closing(
            http.client.HTTPConnection('127.0.0.1', self.base + 11, timeout=120))

    def call(self, path: str, body: object = None) -> Any:
        with self.connect() as connection:
            return call_over(connection, path, body)

    def start_load(self, path: str, body: str, connections: int,
                   seconds: int) -> subprocess.Popen[str]:
        """`path` is an expression in Lua, in which `n` counts the requests."""
        script = pathlib.Path(self.directory, 'load.lua')
        script.write_text(SCRIPT.replace('PATH', path).replace('LENGTH', str(len(body)))
                          .replace('BODY', body), 'ascii')
        return subprocess.Popen(
            ['wrk', '-t1', f'-c{connections}', f'-d{seconds}s', '--timeout=120s', f'-s{script}',
             f'http://127.0.0.1:{self.base + 11}'], stdout=subprocess.PIPE, text=True)

    def load(self, path: str, body: str, connections: int, seconds: int) -> tuple[int, float]:
        """Returns the number of requests, and their rate."""
        report = self.start_load(path, body, connections, seconds).communicate()[0]
        rate, count = rate_and_count(report)
        return count, rate


def call_over(connection: http.client.HTTPConnection, path: str, body: object = None) -> Any:
    """Repeats the request until it has its result, which takes effect once."""
    headers = {'Idempotency-Key': str(uuid.uuid4())}
    while True:
        connection.request('POST', path, json.dumps(body or {}), headers)
        response = connection.getresponse()
        text = response.read()
        if response.status == 200:
            return json.loads(text)
        if response.status < 500:
            raise SystemExit(f'{path}: {response.status} {text!r}')


@contextlib.contextmanager
def three_hosts(base: int, store: str, memory_mib: int) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(dir='/var/tmp') as directory:
        cluster = Cluster(directory, base, [f'--troupe.entity-store={store}',
                                            f'--troupe.entity-memory={memory_mib}MiB'])
        try:
            for number in (1, 2, 3):
                cluster.start(number)
            time.sleep(5)  # until the shards exist, and their leaders are spread
            cluster.await_health()
            yield cluster
        finally:
            for process in cluster.processes.values():
                with process:
                    process.kill()


class Writer(threading.Thread):
    """Adds 1 to these counters in turn, and checks each result, until its `with` block ends."""

    def __init__(self, cluster: Cluster, keys: list[str]) -> None:
        super().__init__(daemon=True)
        self.cluster = cluster
        self.totals = {key: cluster.call(f'/counter/{key}/total') for key in keys}
        self.wrong = 0
        self.seconds: list[float] = []
        self.stops = threading.Event()

    def run(self) -> None:
        with self.cluster.connect() as connection:
            while not self.stops.is_set():
                for key in self.totals:
                    began = time.monotonic()
                    self.totals[key] += 1
                    total = call_over(connection, f'/counter/{key}/add', {'amount': 1})
                    self.seconds.append(time.monotonic() - began)
                    self.wrong += total != self.totals[key]

    def latencies(self) -> str:
        ms = sorted(1000 * seconds for seconds in self.seconds)
        return (f'{len(ms)} writes, median {ms[len(ms) // 2]:.1f} ms, '
                f'p99 {ms[len(ms) * 99 // 100]:.1f} ms, longest {ms[-1]:.0f} ms')

    def __enter__(self) -> 'Writer':
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        if not self.is_alive():
            raise SystemExit('the writer has failed')
        self.stops.set()
        self.join()
