"""A rolling upgrade: nodes and ctl of an older version and of this one form one cluster and take
over from each other, under load, and lose nothing. TROUPE_OLDER names a directory with the older
`node` and `ctl`."""

import os
import subprocess
import time
import unittest

from testing.process import ctl, load, nodes, resp

OLDER = os.environ.get('TROUPE_OLDER', '')


class UpgradeTest(unittest.TestCase):

    def setUp(self) -> None:
        self.assertTrue(os.access(f'{OLDER}/node', os.X_OK), 'TROUPE_OLDER has no node')
        self.cluster = nodes.several_nodes(self, 3, program=f'{OLDER}/node')
        self.older_has_expiry = self.expire_with(nodes.await_leader(self.cluster)) == 'OK'

    def lead(self, node: nodes.Node) -> None:
        """Makes this node the leader, by either version of ctl."""
        for program in f'{OLDER}/ctl', nodes.CTL:
            def leads(program: str = program) -> bool:
                order = [program, f'--node=127.0.0.1:{node.raft_port}', 'transfer', node.number]
                return subprocess.run(order, capture_output=True, check=False).returncode == 0
            nodes.await_until(f'{program} makes node {node.number} lead', leads)

    def replace(self, node: nodes.Node) -> None:
        """Runs this version of a node in the place of the older one."""
        self.assertEqual(node.stop()[0], 0, node.log())
        others = [other for other in self.cluster if other is not node]
        last = nodes.await_leader(others).status()['last_log_index']
        node.program = nodes.NODE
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
            self.assertIn(self.expire_with(asked),
                          [f"ERR this command is refused until node {n.number} has today's "
                           'version, and the leader has heard from it' for n in self.cluster])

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

    def test_one_node_after_the_other(self) -> None:
        running = load.Load('upgrade', self.cluster)
        for count, node in enumerate(self.cluster, 1):
            self.replace(node)
            for leader in self.cluster:
                self.lead(leader)
                self.assertEqual(leader.call('SET', 'led-by', leader.client_port), 'OK')
                self.check_expiry(leader)
            self.assertEqual(ctl.run(node.raft_port, 'members')[0], ctl.DONE)
            print(f'{count} of 3 nodes are upgraded', flush=True)
        running.finish()
        load.check_writes(self, self.cluster, running.writers)


if __name__ == '__main__':
    unittest.main()
