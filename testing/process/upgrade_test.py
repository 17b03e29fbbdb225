"""A rolling upgrade: nodes and ctl of an older version and of this one form one cluster and take
over from each other, under load, and lose nothing. TROUPE_OLDER names a directory with the older
`node` and `ctl`."""

import contextlib
import os
import subprocess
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
        self.cluster = nodes.several_nodes(self, 3, *FLAGS, program=f'{OLDER}/node')
        self.older_has_expiry = self.expire_with(nodes.await_leader(self.cluster)) == 'OK'
        self.older_has_versions = 'supports versions' in ctl.do(self.cluster[0], 'versions')
        self.older_has_version_2 = 'versions 0 to 2' in ctl.do(self.cluster[0], 'versions')
        self.older_has_version_3 = 'versions 0 to 3' in ctl.do(self.cluster[0], 'versions')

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

    def expire_with(self, leader: nodes.Node) -> str:
        """Returns the answer to a command that 6c8345e does not know."""
        try:
            return str(leader.call('SET', 'expires', leader.number, 'EX', 100))
        except resp.Error as error:
            return str(error)

    def check_expiry(self, leader: nodes.Node) -> None:
        """It is refused, with the name of an older member, until there is none."""
        newer = [n for n in self.cluster if n.program == nodes.NODE]
        if newer == self.cluster or self.older_has_expiry:
            nodes.await_until('keys expire', lambda: self.expire_with(leader) == 'OK')
            self.check_dates()
            return
        for asked in newer:  # the leader may be an older one
            self.assertRegex(self.expire_with(asked),
                             r'^ERR this command is refused until node \d is upgraded')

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

    def check_states(self, upgraded: int) -> None:
        """Members from before 0.3.0 give no digest, and count as version 0."""
        port = self.cluster[0].raft_port
        self.lead(self.cluster[0])
        code, said, *_ = ctl.run(port, 'check')
        complete = upgraded == 3 or self.older_has_versions
        self.assertTrue(said.startswith('equal' if complete else 'incomplete'), (code, said))
        self.assertEqual(ctl.run(port, 'versions')[1].count('supports versions 0 to 3'),
                         3 if self.older_has_version_3 else upgraded)
        self.assertNotIn('node 1 lacks it', ctl.run(self.cluster[-1].raft_port, 'versions')[1])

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

    def check_switch(self) -> None:
        """Until the switch a node can go back to the older program."""
        first, last = self.cluster[0], self.cluster[-1]
        if self.older_has_expiry:  # 6c8345e does not read batches with a time
            self.replace(last, f'{OLDER}/node')
            if not self.older_has_version_3:
                self.assertNotEqual(ctl.run(first.raft_port, 'upgrade')[0], ctl.DONE)
            self.lead(last)  # it registers the next start in a membership without the founding id
            self.replace(first)
            self.replace(last)
        if self.older_has_version_3:
            return  # there is no version to switch to
        gated: list[tuple[str | int, ...]] = []
        if not self.older_has_version_2:
            gated += [('HSETEX', 'fields', 'EX', 100, 'FIELDS', 1, 'f', 1)]
        if not self.older_has_versions:
            gated += [('EVAL', 'return 1', 0), ('XADD', 'stream', '*', 'f', 'v')]
        for command in gated:
            with self.assertRaisesRegex(resp.Error, 'later machine version; see `ctl versions`'):
                first.call(*command)
        rank = 'ZRANK', 'no set', 'member', 'WITHSCORE'
        self.assertRaisesRegex(resp.Error, 'wrong number', first.call, *rank)
        nodes.await_until('the switch', lambda: ctl.run(first.raft_port, 'upgrade')[0] == ctl.DONE)
        for node in self.cluster:
            node.await_said('machine version 3 from entry')
        for command in gated:
            self.assertTrue(first.call(*command))
        self.assertIsNone(first.call(*rank))
        self.assertGreater(last.call('MEMORY', 'USAGE', 'led-by'), 0)
        self.check_states(3)

    def check_no_way_back(self) -> None:
        """The older program exits at the newest cluster version, and leaves the data intact."""
        last = self.cluster[-1]
        last.stop()
        last.program, last.flags = f'{OLDER}/node', last.flags[:-1]
        self.assertIn(last.launch().process.wait(30), (1, 2), last.log())
        self.replace(last)

    def test_one_node_after_the_other(self) -> None:
        running = load.Load('upgrade', self.cluster)
        # Releases before 0.6.0 record none.
        older_version = self.cluster[0].status().get('newest_cluster_version', 0)
        stop = threading.Event()
        self.addCleanup(stop.set)
        threading.Thread(target=send_all_types, args=(self.cluster, stop), daemon=True).start()
        for count, node in enumerate(self.cluster, 1):
            self.replace(node)
            for leader in self.cluster:
                self.lead(leader)
                self.assertEqual(leader.call('SET', 'led-by', leader.client_port), 'OK')
                self.check_expiry(leader)
            self.assertEqual(ctl.run(node.raft_port, 'members')[0], ctl.DONE)
            self.check_states(count)
            print(f'{count} of 3 nodes are upgraded', flush=True)
        founding_id = self.await_founding_id()
        self.assertEqual(self.cluster[0].status()['cluster_version'], older_version,
                         'there was no order')
        self.check_switch()
        self.check_cluster_version()
        self.check_no_way_back()
        self.assertEqual(self.await_founding_id(), founding_id)
        stop.set()
        running.finish()
        load.check_writes(self, self.cluster, running.writers)


if __name__ == '__main__':
    unittest.main()
