"""Hosts that spread their shards and connections over several threads."""

import collections
import contextlib
import pathlib
import re
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor

from testing.api import hosts
from testing.process import nodes

CALLERS, WRITES = 16, 40


def sleeps_by_thread(host):
    """Unlike its CPU time, this count does not depend on the machine's speed."""
    found = collections.Counter()
    for task in pathlib.Path(f'/proc/{host.process.pid}/task').iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            name, sleeps = re.search(r'Name:\s(\S+).*\nvoluntary_ctxt_switches:\s(\d+)',
                                     (task / 'status').read_text(), re.DOTALL).groups()
            found[name] += int(sleeps)
    return found


def sockets_by_event_loop(host):
    """How many descriptors each epoll of the process watches."""
    infos = []
    for info in pathlib.Path(f'/proc/{host.process.pid}/fdinfo').iterdir():
        with contextlib.suppress(FileNotFoundError):
            infos.append(info.read_text())
    return sorted(count for text in infos if (count := text.count('tfd:')))


class ThreadsTest(unittest.TestCase):

    def start(self, *threads):
        cluster = hosts.make(self, 'more_shards', len(threads))
        for host, count in zip(cluster, threads):
            host.command.append(f'--troupe.threads={count}')
            host.start()
        for host in cluster:
            host.await_api()
        return cluster

    def write_and_read(self, cluster, before):
        """Each caller has a key of its own, and reads each write at another host."""
        def call(connection, path, number):
            while True:
                status, body = hosts.call_over(connection, path, Idempotency_Key=f'k{number}')
                if status not in (503, 504):
                    return body

        def run(caller):
            here, there = (cluster[(caller + i) % len(cluster)].connect() for i in (0, 1))
            with contextlib.closing(here), contextlib.closing(there):
                for number in range(before + 1, before + WRITES + 1):
                    self.assertEqual(call(here, f'/shelf/{caller}/put', number), number)
                    self.assertEqual(call(there, f'/shelf/{caller}/look', number), number)
        with ThreadPoolExecutor(CALLERS) as pool:
            list(pool.map(run, range(CALLERS)))

    def test_hosts_with_different_numbers_of_threads_serve_through_a_kill_and_stop_cleanly(self):
        cluster = self.start(8, 5, 1)
        self.write_and_read(cluster, 0)
        cluster[0].kill()
        self.write_and_read(cluster[1:], WRITES)
        cluster[0].start().await_api()
        self.write_and_read(cluster, 2 * WRITES)
        for host in cluster:
            host.process.send_signal(signal.SIGTERM)
        self.assertEqual([host.process.wait(120) for host in cluster], [0, 0, 0])

    def test_each_thread_has_work_and_a_connection_moves_to_the_strand_of_its_caller(self):
        cluster = self.start(8, 8, 8)
        self.write_and_read(cluster, 0)
        sleeps = sleeps_by_thread(cluster[0])
        for name in [*(f'http{i}' for i in range(8)), *(f'apply{i}' for i in range(4)),
                     *(f'loop{i}' for i in range(1, 4))]:
            self.assertGreater(sleeps[f'troupe.{name}'], WRITES // 2, name)

        # A link has two connections. So the first loop has its pipe, the port and at most eight,
        # however many the other strands have.
        def have_moved():
            counts = [sockets_by_event_loop(host) for host in cluster]
            return max(map(max, counts)) <= 10 and all(of_host[-4] >= 5 for of_host in counts)
        nodes.await_until('the connections are spread', have_moved, 60)

    def test_too_many_threads_end_the_start(self):
        host, = hosts.make(self, 'entities', 1, '--troupe.threads=257')
        self.assertEqual(host.start().process.wait(60), 2)
        self.assertIn('threads: must be at most 256', host.log())


if __name__ == '__main__':
    unittest.main()
