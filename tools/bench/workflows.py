"""A workflow of five tasks beside the write of a counter, and how its cost grows with its steps.

Three hosts of workflow_service.cc run with fsync, on the ports 7371 to 7380. It needs wrk.
"""
import argparse
import contextlib
import http.client
import itertools
import json
import statistics
import time
from collections.abc import Callable

from tools.bench.counter_rates import (API, SCRIPT, counter_commands, cpu_seconds, http_load,
                                       three_processes)

SERVICE = 'tools/bench/workflow_service'
# Each request starts a run under a new key, and waits for its result.
RUN_SCRIPT = r"""
number = 0
function request()
  number = number + 1
  return 'POST /steps/PREFIX-' .. number .. '/run HTTP/1.1\r\nHost: localhost\r\n' ..
         'Content-Type: application/json\r\nContent-Length: 11\r\n\r\n{"start":0}'
end
function response(status, headers, body)
  if body ~= '5' then
    io.stderr:write('a run has answered ', status, ' ', body, '\n')
    os.exit(1)
  end
end
"""
LARGEST = {'in_a_row': 10_000, 'in_parallel': 100_000, 'in_an_undo': 10_000}
prefixes = itertools.count()


def run_load(callers: int, seconds: int) -> tuple[float, int]:
    """As http_load. Fails at a wrong result."""
    return http_load(callers, seconds, RUN_SCRIPT.replace('PREFIX', str(next(prefixes))))


def rate_and_cost(pids: list[int], load: Callable[[], tuple[float, int]]) -> tuple[float, float]:
    """The cost is the CPU time of all hosts for one response."""
    before = cpu_seconds(pids)
    rate, responses = load()
    return rate, (cpu_seconds(pids) - before) / responses


def compare_with_writes(pids: list[int], callers: int, given: argparse.Namespace) -> None:
    rows = []
    for _ in range(given.pairs):
        writes, of_write = rate_and_cost(pids, lambda: http_load(callers, given.seconds, SCRIPT))
        runs, of_run = rate_and_cost(pids, lambda: run_load(callers, given.seconds))
        rows.append((runs, 1000 * of_run, writes / runs, of_run / of_write))
    rate, cpu_ms, in_time, in_cpu = (statistics.median(column) for column in zip(*rows))
    print(f'| {callers} | {rate:,.0f} | {cpu_ms:.2f} | {in_time:.1f} | {in_cpu:.1f} |', flush=True)


def cost_of_long_run(pids: list[int], shape: str, count: int) -> float:
    before = cpu_seconds(pids)
    with contextlib.closing(http.client.HTTPConnection(API, timeout=310)) as connection:
        connection.request('POST', f'/long_run/{next(prefixes)}/run',
                           json.dumps({'shape': shape, 'count': count}), {'Prefer': 'wait=300'})
        if (result := json.load(connection.getresponse())) != count:
            raise SystemExit(f'{count} steps {shape}: {result}')
    return cpu_seconds(pids) - before


def show_growth(pids: list[int], shape: str) -> None:
    largest = LARGEST[shape]
    small = statistics.median(cost_of_long_run(pids, shape, largest // 10) for _ in range(3))
    large = cost_of_long_run(pids, shape, largest)
    print(f'| {shape.replace("_", " ")} | {largest:,} | {large:.1f} | {large / small:.1f} |',
          flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('service', nargs='?', default=SERVICE,
                        help='the absolute path of another build of the service')
    parser.add_argument('--pairs', type=int, default=3)
    parser.add_argument('--seconds', type=int, default=5, help='of each measurement')
    parser.add_argument('--callers', type=int, nargs='*', default=[1, 16, 256])
    parser.add_argument('--shapes', nargs='*', choices=LARGEST, default=list(LARGEST))
    given = parser.parse_args()
    with three_processes(counter_commands(given.service)) as pids:
        time.sleep(5)  # until the shards exist, and their leaders are spread
        run_load(16, 1)
        print('| callers | runs/s | CPU for a run, ms | time, in writes | CPU, in writes |')
        for callers in given.callers:
            compare_with_writes(pids, callers, given)
        print('\n| steps | number | CPU, s | as a multiple of a tenth of the steps |')
        for shape in given.shapes:
            show_growth(pids, shape)


if __name__ == '__main__':
    main()
