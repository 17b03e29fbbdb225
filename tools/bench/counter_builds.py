"""This tree's counter.cc beside another build of it. It needs wrk, and the ports 7371 to 7400.

Both clusters are under load at the same time, so a machine whose speed varies slows both alike.
"""
import argparse
import contextlib
import resource
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from tools.bench.counter_rates import (COUNTER, counter_commands, cpu_seconds, http_load,
                                       three_processes)

CONNECTIONS = 1, 64, 1024
PORTS = 7370, 7390


def measure(programs: list[str], seconds: int) -> dict[int, list[float]]:
    """For each number of connections, the seconds of CPU that each program takes for a write."""
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(2) as pool:
        pids = [stack.enter_context(three_processes(counter_commands(program, port)))
                for program, port in zip(programs, PORTS)]
        time.sleep(7)  # until the shards exist, and their leaders are spread

        def costs(connections: int) -> list[float]:
            def cost(of: list[int], port: int) -> float:
                before = cpu_seconds(of)
                _, writes = http_load(connections, seconds, api=f'127.0.0.1:{port + 10}')
                return (cpu_seconds(of) - before) / writes
            return list(pool.map(cost, pids, PORTS))
        costs(64)  # creates the keys
        found = {connections: costs(connections) for connections in CONNECTIONS}
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('other', help='the absolute path of the other build')
    parser.add_argument('--pairs', type=int, default=8)
    parser.add_argument('--seconds', type=int, default=4, help='of each measurement')
    given = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    ratios: dict[int, list[float]] = {connections: [] for connections in CONNECTIONS}
    for pair in range(given.pairs):
        order = -1 if pair % 2 else 1
        for connections, costs in measure([COUNTER, given.other][::order], given.seconds).items():
            own, other = costs[::order]
            ratios[connections].append(own / other)
    for connections, found in ratios.items():
        print(f'{connections} connections: a write takes {statistics.median(found):.2f} of the',
              f"other build's CPU ({min(found):.2f} to {max(found):.2f})")


if __name__ == '__main__':
    main()
