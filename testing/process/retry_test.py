"""A failover is a pause for the clients of the other nodes, and no error."""

import collections
import concurrent.futures
import contextlib
import itertools
import threading
import time
import unittest

from testing.process import ctl, nodes, resp

# Longer than any election on a busy machine.
RETRIES = '--retry_timeout=60s'


class Clients:
    """Pipelines of INCR and GET, and a queue with workers that block."""

    def __init__(self):
        self.counts = collections.Counter()
        self.pushed, self.popped = [], []
        self._jobs = itertools.count()

    def count(self, client, key):
        replies = client.pipeline([('INCR', key), ('INCR', key), ('GET', key)] * 5)
        for first, second, read in zip(*[iter(replies)] * 3):
            assert (first, second, int(read)) == tuple(self.counts[key] + n for n in (1, 2, 2))
            self.counts[key] += 2

    def push(self, client, _):
        job = next(self._jobs)
        client.call('LPUSH', 'jobs', job)
        self.pushed.append(job)

    def pop(self, client, _):
        if got := client.call('BRPOP', 'jobs', 0.2):
            self.popped.append(int(got[1]))

    @contextlib.contextmanager
    def at(self, cluster):
        stop = threading.Event()

        def repeat(node, step, key):
            with contextlib.closing(resp.Connection(node.client_port, timeout=90)) as client:
                while not stop.is_set():
                    step(client, key)

        steps = [self.count, self.push, self.pop, self.pop] * 2
        with concurrent.futures.ThreadPoolExecutor(len(cluster) * len(steps)) as pool:
            running = [pool.submit(repeat, node, step, f'n{node.number}-{i}')
                       for node in cluster for i, step in enumerate(steps)]
            try:
                yield
            finally:
                stop.set()
                for client in running:
                    client.result()

    def await_progress(self):
        goal = len(self.popped) + 50
        nodes.await_until('jobs are done', lambda: len(self.popped) >= goal, 90)


class RetryTest(unittest.TestCase):

    def survive_failovers(self, *flags):
        cluster = nodes.three_nodes(self, RETRIES, *flags)
        for node in cluster:
            node.await_said('machine version 3 from entry')
        clients = Clients()
        for end in 'kill', 'stop', 'kill', 'kill':
            leader = nodes.await_leader(cluster)
            with clients.at([node for node in cluster if node is not leader]):
                clients.await_progress()
                getattr(leader, end)()
                clients.await_progress()
            other = cluster[cluster.index(leader) - 1]
            ctl.do(other, 'snapshot', other.number)
            # That has purged its log. The hash of a later entry covers the purged ones too.
            self.assertEqual(other.call('SET', 'after', 'the snapshot'), 'OK')
            leader.start()
            nodes.await_same_log(self, cluster)
        left = [int(job) for job in cluster[0].call('LRANGE', 'jobs', 0, -1)]
        self.assertEqual(sorted(clients.popped + left), sorted(clients.pushed))
        nodes.await_until('the states are equal', lambda: ctl.run(
            cluster[0].raft_port, 'check')[1].startswith('equal'), 60)

    def test_no_error_and_no_lost_job_in_memory(self):
        self.survive_failovers()

    def test_no_error_and_no_lost_job_on_rocksdb(self):
        self.survive_failovers('--machine=rocksdb')

    def test_without_a_quorum_the_error_comes_after_the_timeout_and_stale_reads_go_on(self):
        cluster = nodes.three_nodes(self, '--retry_timeout=3s')
        leader = nodes.await_leader(cluster)
        alone, other = (node for node in cluster if node is not leader)
        self.assertEqual(alone.call('SET', 'k', 'v'), 'OK')
        nodes.await_same_log(self, cluster)
        other.kill()
        leader.kill()
        nodes.await_until('it has lost the leader', lambda: 'no connection to node ' + leader.number
                          in alone.log().rpartition('connected to node ' + leader.number)[2])
        with contextlib.closing(alone.connect()) as client:
            sent = time.monotonic()
            client.send(resp.encode(('SET', 'k', 'w')) * 20)
            self.assertEqual(alone.call_once('READ', 'STALE', 'GET', 'k'), 'v')
            for _ in range(20):
                self.assertRegex(client.read_bytes(), b'^-NOLEADER ')
            self.assertGreaterEqual(time.monotonic() - sent, 3)


if __name__ == '__main__':
    unittest.main()
