"""Measures callers that wait, and the steps of workflows, on three hosts of step_service.cc."""

import argparse
import asyncio
import contextlib
import json
import re
import resource
import statistics
import time
from collections.abc import AsyncIterator

from tools.bench.counter_rates import PORT, cluster_at, cpu_seconds, http_rate, three_processes

PROGRAM = 'tools/bench/step_service'
API_PORTS = (7380, 7381, 7382)
STEPS_OF_CHAIN = 10


class Caller:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer, self.tag = reader, writer, b'""'

    async def send(self, path: str, body: object = None, wait: int = 0) -> tuple[bytes, float]:
        """Returns the body of the response, and when it came."""
        text = json.dumps(body or {})
        waiting = f'If-None-Match: {self.tag.decode()}\r\nPrefer: wait={wait}\r\n' if wait else ''
        self.writer.write(f'POST {path} HTTP/1.1\r\nHost: localhost\r\n{waiting}'
                          f'Content-Length: {len(text)}\r\n\r\n{text}'.encode())
        head = await self.reader.readuntil(b'\r\n\r\n')
        if head[9:12] not in (b'200', b'304'):
            raise SystemExit(head.decode())
        self.tag = b''.join(re.findall(rb'ETag: (\S+)', head))
        length = int(b''.join(re.findall(rb'Content-Length: (\d+)', head)) or 0)
        return await self.reader.readexactly(length), time.monotonic()


@contextlib.asynccontextmanager
async def connect(number: int) -> AsyncIterator[Caller]:
    caller = Caller(*await asyncio.open_connection('127.0.0.1', API_PORTS[number % 3]))
    with contextlib.closing(caller.writer):
        yield caller


async def keep_waiting(number: int, wait: int) -> None:
    async with connect(number) as caller:
        while True:
            await caller.send(f'/counter/idle-{number}/total', wait=wait)


@contextlib.asynccontextmanager
async def idle_waiters(count: int, wait: int) -> AsyncIterator[None]:
    """Their waits end at different times."""
    tasks = []
    for number in range(count):
        tasks.append(asyncio.create_task(keep_waiting(number, wait)))
        if number % 100 == 0:
            await asyncio.sleep(500 / count)
    await asyncio.sleep(1)
    yield
    if any(task.done() for task in tasks):
        raise SystemExit('a waiter has lost its connection')
    for task in tasks:
        task.cancel()


async def per_cent_of_core(pids: list[int], seconds: int) -> float:
    before = cpu_seconds(pids)
    await asyncio.sleep(seconds)
    return 100 * (cpu_seconds(pids) - before) / seconds


async def median_delay_ms() -> float:
    """From the response to a write until that to its waiter, at each host in turn."""
    delays = []
    for number in range(90):
        async with connect(0) as writer, connect(number) as waiter:
            await waiter.send(f'/counter/watched-{number}/total')
            answer = asyncio.create_task(waiter.send(f'/counter/watched-{number}/total', wait=20))
            await asyncio.sleep(0.02)
            _, written = await writer.send(f'/counter/watched-{number}/add')
            delays.append((await answer)[1] - written)
    return 1000 * statistics.median(delays)


async def microseconds_of_step(pids: list[int], name: str, chains: int,
                               has_workflows: bool) -> float:
    """The CPU time of all hosts."""
    async with connect(0) as caller:
        goal = int((await caller.send('/counter/done/total'))[0]) + chains
        before = cpu_seconds(pids)
        await caller.send(f'/launcher/{name}/launch',
                          {'chains': chains, 'has_workflows': has_workflows})
        while int((await caller.send('/counter/done/total'))[0]) < goal:
            await asyncio.sleep(0.02)
    return 1e6 * (cpu_seconds(pids) - before) / chains / STEPS_OF_CHAIN


async def measure_waiters(pids: list[int], given: argparse.Namespace) -> None:
    await asyncio.to_thread(http_rate, 64, 1)
    await asyncio.sleep(3)
    idle = await per_cent_of_core(pids, given.seconds)
    rate = await asyncio.to_thread(http_rate, 64, given.seconds)
    async with idle_waiters(given.waiters, given.wait):
        idle_with = await per_cent_of_core(pids, 2 * given.seconds)
        delay = await median_delay_ms()
        rate_with = await asyncio.to_thread(http_rate, 64, given.seconds)
        load = asyncio.create_task(asyncio.to_thread(http_rate, 64, given.seconds))
        delay_under_load = await median_delay_ms()
        await load
    print(f'without waiters {idle:.1f} % of a core and {rate:.0f} writes/s; with them '
          f'{idle_with:.1f} % and {rate_with:.0f}/s ({rate_with / rate:.2f}); median delay '
          f'{delay:.1f} ms, and {delay_under_load:.1f} ms under load', flush=True)
    await asyncio.sleep(3)


async def measure(pids: list[int], given: argparse.Namespace) -> None:
    for pair in range(given.pairs if given.chains else 0):
        by_hand = await microseconds_of_step(pids, f'h{pair}', given.chains, False)
        of_workflow = await microseconds_of_step(pids, f'w{pair}', given.chains, True)
        print(f'a step takes {by_hand:.1f} µs by hand, and {of_workflow:.1f} µs in a workflow '
              f'({of_workflow / by_hand:.2f})', flush=True)
    await asyncio.sleep(3)
    for _ in range(given.pairs if given.waiters else 0):
        await measure_waiters(pids, given)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--pairs', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=5, help='of each measurement')
    parser.add_argument('--waiters', type=int, default=10_000)
    parser.add_argument('--wait', type=int, default=300, help='after which a waiter asks again')
    parser.add_argument('--chains', type=int, default=5000, help='that run at once')
    given = parser.parse_args()
    limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    commands = [[PROGRAM, f'--troupe.id={i + 1}', f'--troupe.cluster={cluster_at(PORT)}',
                 '--troupe.data-dir=DATA', f'--troupe.api-address=127.0.0.1:{port}',
                 '--troupe.api-max-connections=10000'] for i, port in enumerate(API_PORTS)]
    with three_processes(commands) as pids:
        time.sleep(5)  # until the shards exist, and their leaders are spread
        asyncio.run(measure(pids, given))


if __name__ == '__main__':
    main()
