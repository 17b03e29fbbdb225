"""Troupe beside minimal programs that do the least for a write, in turns."""

import contextlib
import functools
import os
import socket
import statistics
import subprocess
import tempfile
from collections.abc import Iterator

from tools.bench import compare

SERVER = os.path.abspath('tools/bench/floor_server')
ACTORS = os.path.abspath('tools/bench/floor_actors')


@contextlib.contextmanager
def floor_servers(threads: int) -> Iterator[compare.Servers]:
    """Runs two followers, and then their leader."""
    ports = compare.free_ports(3)
    pids: list[int] = []
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
        for port in ports:
            followers = ports[:2] if port == ports[2] else []
            pids[:0] = stack.enter_context(compare.running(
                [SERVER, str(threads), f'{directory}/{port}', *map(str, [port, *followers])]))
            compare.await_answer(functools.partial(socket.create_connection, ('127.0.0.1', port)))
        yield compare.Servers(ports[2], pids)


def output_of(*command: str) -> list[str]:
    """Returns the words of a program's last line."""
    done = subprocess.run(command, stdout=subprocess.PIPE, timeout=300, check=True, text=True)
    return done.stdout.splitlines()[-1].split()


def main() -> None:
    """Prints Markdown tables."""
    trials = {name: compare.TRIALS[name] for name in ('SET, -c 1', 'SET, -c 50')}
    for threads in 1, 3:
        compare.compare_two(trials, {
            'Troupe, 3 nodes': functools.partial(compare.troupe, compare.NODE),
            f'floor, {threads} threads a process': functools.partial(floor_servers, threads)})
    pairs = [(float(output_of(compare.BENCH, '--clients=1', '--runs=1')[1]),
              float(output_of(ACTORS)[0])) for _ in range(compare.ROUNDS)]
    compare.print_head('', 'Troupe', 'floor', 'ratio')
    compare.print_row('one client in process, k/s',
                      *(f'{statistics.median(each) / 1000:.1f}' for each in zip(*pairs)),
                      f'{statistics.median(ours / least for ours, least in pairs):.2f}')


if __name__ == '__main__':
    main()
