"""A rolling upgrade: nodes and ctl of an older version and of this one form one cluster and take
over from each other, under load, and lose nothing. TROUPE_OLDER names a directory with the older
`node` and `ctl`."""

import contextlib
import json
import os
import pathlib
import subprocess
import tarfile
import threading
import time
import unittest

from testing.process import ctl, load, nodes, resp
from testing.process.commands import bits, chance, hashes, keys, lists, sets, sorted_sets, strings

OLDER = os.environ.get('TROUPE_OLDER', '')
MANUAL = '--auto_upgrade=false'
# For all nodes, such as --machine=rocksdb.
FLAGS = os.environ.get('FLAGS', '').split()


def send_all_types(cluster: list[nodes.Node], stop: threading.Event) -> None:
    """Sends random commands to random nodes: alone, in pipelines and in transactions."""
    rng = chance.Chance(1)
    types = (strings, hashes, lists, sets, sorted_sets, bits, keys)
    while not stop.wait(0.005):
        some = rng.some(lambda: rng.one_of(*rng.one_of(*types).commands(rng)), 20)
        if rng.below(3) == 0:
            some = [('WATCH', rng.key()), ('MULTI',), *some, ('EXEC',)]
        try:
            with contextlib.closing(rng.one_of(*cluster).connect()) as client:
                client.send(b''.join(map(resp.encode, some)))
                for _ in some:
                    client.read_bytes()
        except OSError:
            pass  # That node is being replaced.


class UpgradeTest(unittest.TestCase):

    def setUp(self) -> None:
        self.assertTrue(os.access(f'{OLDER}/node', os.X_OK), 'TROUPE_OLDER has no node')
        self.cluster = nodes.several_nodes(self, 3, '--http_address=', *FLAGS,
                                           program=f'{OLDER}/node')
        nodes.await_leader(self.cluster)

    def lead(self, node: nodes.Node) -> None:
        """Makes this node the leader, by either version of ctl."""
        for program in f'{OLDER}/ctl', nodes.CTL:
            def leads(program: str = program) -> bool:
                order = [program, f'--node=127.0.0.1:{node.raft_port}', 'transfer', node.number]
                return subprocess.run(order, capture_output=True, check=False).returncode == 0
            nodes.await_until(f'{program} makes node {node.number} lead', leads)

    def replace(self, node: nodes.Node, program: str = nodes.NODE) -> None:
        """Runs another version of a node in its place."""
        if node.process.poll() is None:
            self.assertEqual(node.stop()[0], 0, node.log())
        others = [other for other in self.cluster if other is not node]
        last = nodes.await_leader(others).status()['last_log_index']
        node.program = program
        node.flags = [flag for flag in node.flags if flag != MANUAL]
        node.flags += [MANUAL] if program == nodes.NODE else []
        node.start()
        nodes.await_until('it has caught up', lambda: node.status()['applied_index'] >= last)

    def check_dates(self) -> None:
        """Every version reads a date as any other wrote it."""
        for writer in self.cluster:
            date = int(time.time()) + 1000
            nodes.await_until('it is written', lambda: self.write_date(writer, date))
            self.assertEqual([n.call('EXPIRETIME', 'date') for n in self.cluster], [date] * 3)

    def write_date(self, node: nodes.Node, date: int) -> bool:
        try:
            return bool(node.call('SET', 'date', 'v', 'EXAT', date) == 'OK')
        except resp.Error:
            return False  # it has not heard from the new leader yet

    def check_states(self) -> None:
        """Members of both releases have the same digest, and tell their machine versions."""
        port = self.cluster[0].raft_port
        self.lead(self.cluster[0])
        code, said, *_ = ctl.run(port, 'check')
        self.assertTrue(said.startswith('equal'), (code, said))
        self.assertEqual(ctl.run(port, 'versions')[1].count('supports versions 0 to 3'), 3)

    def await_founding_id(self) -> str:
        nodes.await_until('all have a founding id',
                          lambda: all('founding_id' in node.status() for node in self.cluster))
        founding_id, = {node.status()['founding_id'] for node in self.cluster}
        return str(founding_id)

    def check_cluster_version(self) -> None:
        """An order records the newest one at every member."""
        def has_risen() -> bool:
            ctl.run(self.cluster[0].raft_port, 'upgrade')
            statuses = [node.status() for node in self.cluster]
            return all(s['cluster_version'] == s['newest_cluster_version'] for s in statuses)
        nodes.await_until('the cluster version rises', has_risen)
        self.assertIn('cluster_version', ctl.do(self.cluster[0], '--json', 'upgrade'))

    def check_way_back(self) -> None:
        """Until the cluster version rises, a node can go back to the older program, and lead."""
        first, last = self.cluster[0], self.cluster[-1]
        self.replace(last, f'{OLDER}/node')
        self.lead(last)
        self.replace(first)
        self.replace(last)

    def check_no_way_back(self) -> None:
        """The older program exits at the newest cluster version, and leaves the data intact."""
        last = self.cluster[-1]
        last.stop()
        last.program, last.flags = f'{OLDER}/node', last.flags[:-1]
        self.assertIn(last.launch().process.wait(30), (1, 2), last.log())
        self.replace(last)

    def test_one_node_after_the_other(self) -> None:
        running = load.Load('upgrade', self.cluster)
        older_version = self.cluster[0].status()['newest_cluster_version']
        stop = threading.Event()
        self.addCleanup(stop.set)
        threading.Thread(target=send_all_types, args=(self.cluster, stop), daemon=True).start()
        for count, node in enumerate(self.cluster, 1):
            self.replace(node)
            for leader in self.cluster:
                self.lead(leader)
                self.assertEqual(leader.call('SET', 'led-by', leader.client_port), 'OK')
                self.check_dates()
            self.assertEqual(ctl.run(node.raft_port, 'members')[0], ctl.DONE)
            self.check_states()
            print(f'{count} of 3 nodes are upgraded', flush=True)
        founding_id = self.await_founding_id()
        self.assertEqual(self.cluster[0].status()['cluster_version'], older_version,
                         'there was no order')
        self.check_way_back()
        self.check_cluster_version()
        self.check_no_way_back()
        self.assertEqual(self.await_founding_id(), founding_id)
        stop.set()
        running.finish()
        load.check_writes(self, self.cluster, running.writers)


class OldDataTest(unittest.TestCase):
    """The older program spreads each release's data over three nodes, and keeps its versions."""

    def older_cluster_on(self, archive: pathlib.Path) -> list[nodes.Node]:
        first = nodes.member(self, 1, f'--join=127.0.0.1:{nodes.free_ports()}')
        with tarfile.open(archive) as files:
            files.extractall(first.directory)
        first.flags.append(f'--data_dir={first.directory}/memory')
        cluster = [first, nodes.joining(self, 2, first), nodes.joining(self, 3, first)]
        for node in cluster:
            node.program = f'{OLDER}/node'
            node.flags += ['--http_address=', MANUAL]
            node.start()
        nodes.await_registration(cluster, nodes.Node.status)
        nodes.await_until('all vote',
                          lambda: ctl.members(first)['configs'] == ['majority(1,2,3)'])
        return cluster

    def check_with_a_member_down(self, archive: pathlib.Path) -> None:
        cluster = self.older_cluster_on(archive)
        first, second, late = cluster
        replies = json.loads(pathlib.Path(first.directory, 'memory/replies.json').read_text())
        for node in cluster:
            node.kill()
            node.program = nodes.NODE
        first.launch()
        second.start()
        first.await_ready()
        self.assertEqual(first.call('INCR', 'runs'), 1)
        late.start()
        self.assertEqual(late.call('INCR', 'runs'), 2)
        for node in cluster:
            for words, reply in replies:
                self.assertEqual(node.call(*words), reply, words)
        nodes.await_until('the digests are equal',
                          lambda: ctl.run(first.raft_port, 'check')[1].startswith('equal'))
        for node in cluster:
            node.discard()

    def test_two_of_three_members_serve_it(self) -> None:
        archives = sorted(pathlib.Path('testing/released/data').glob('*.0.tar.xz'))
        self.assertGreaterEqual(len(archives), 7)
        for archive in archives:
            with self.subTest(archive.name):
                self.check_with_a_member_down(archive)


if __name__ == '__main__':
    unittest.main()
