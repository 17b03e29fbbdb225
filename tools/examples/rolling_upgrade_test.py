"""The bank gets a new rule in a rolling upgrade of three processes, under load."""

import json
import threading
import unittest

from testing.process import ctl, formation, nodes, programs

OLD, NEW = 'tools/examples/bank', 'tools/examples/bank_with_fee'


class Depositor:
    """Deposits 10 cents again and again, at whichever process it is told to."""

    def __init__(self, member):
        self.member, self.balances = member, [0]
        self.lock, self.running = threading.Lock(), True
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self):
        while self.running:
            with self.lock:
                self.balances.append(int(self.member.ask('ann 10')))
            nodes.pause()

    def await_more(self):
        count = len(self.balances)
        nodes.await_until('more deposits', lambda: len(self.balances) > count + 3, 60)

    def steps(self):
        """What the deposits added, with repeats left out."""
        self.await_more()
        balances = list(self.balances)
        added = [after - before for before, after in zip(balances, balances[1:])]
        return [step for step, before in zip(added, [None] + added) if step != before]

    def stop(self):
        self.running = False
        self.thread.join()


class RollingUpgradeTest(unittest.TestCase):

    def start(self, *flags):
        port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        self.members = [programs.Member(self, OLD, i + 1, port + i, f'--troupe.cluster={cluster}',
                                        *flags).start() for i in range(3)]
        formation.await_registration(self.members)
        self.load = Depositor(self.members[0])
        self.addCleanup(self.load.stop)
        self.load.await_more()

    def replace(self, number, program):
        member = self.members[number - 1]
        with self.load.lock:
            self.load.member = self.members[number % 3]
        self.assertEqual(member.end(), 0)
        member.command[0] = program
        member.start()
        nodes.await_until('it is back', lambda: self.versions()[str(number)], 60)
        self.load.await_more()

    def versions(self):
        return json.loads(ctl.do(self.load.member, '--json', 'versions'))

    def await_version(self, wanted):
        nodes.await_until(f'version {wanted}', lambda: all(
            own and own['version'] == wanted for own in self.versions().values()), 60)

    def test_nodes_can_be_rolled_back_until_the_order_and_end_with_equal_digests(self):
        self.start('--troupe.manual-upgrade')
        for number in 1, 2, 3:
            self.replace(number, NEW)
        self.assertEqual(self.members[2].ask('ann -1'),
                         'raft: requires version 1; the cluster runs 0')
        self.replace(2, OLD)
        self.assertIn('equal at entry', ctl.do(self.members[0], 'check'))
        self.assertEqual(ctl.run(self.members[0].raft_port, 'upgrade')[::2],
                         (ctl.REFUSED, 'ctl: requires version 1; node 2 supports version 0\n'))
        self.replace(2, NEW)
        self.assertEqual(self.load.steps(), [10])

        self.assertEqual(ctl.do(self.members[1], 'upgrade'), 'the cluster runs version 1\n')
        self.assertEqual(self.load.steps(), [10, 9])
        self.assertEqual(ctl.run(self.members[0].raft_port, 'upgrade', '0')[0], ctl.REFUSED)
        self.replace(1, NEW)  # which replays both rules
        self.assertIn('equal at entry', ctl.do(self.members[0], 'check'))
        self.assertEqual([self.members[2].ask(line) for line in ('bob 5', 'bob -1', 'bob 0')],
                         ['4', '1', '0'])

    def test_the_cluster_switches_by_itself_and_an_old_node_then_halts(self):
        self.start()
        for number in 1, 2:
            self.replace(number, NEW)
        self.assertEqual(self.load.steps(), [10])
        self.members[2].command.append('--troupe.stop-snapshot-timeout=0s')
        self.replace(3, NEW)
        self.await_version(1)
        for what in 'entry', 'the snapshot':
            self.replace(3, OLD)
            halted = nodes.await_until('it halts', lambda: self.versions()['3'].get('halted'))
            self.assertRegex(halted, f'^{what}.* requires machine version 1; this program supports')
            self.assertIn('node 3 has halted', ctl.run(self.members[0].raft_port, 'health')[1])
            self.replace(3, NEW)
            ctl.do(self.members[2], 'snapshot', '3')
        self.assertEqual(self.load.steps(), [10, 9])
        self.assertIn('equal at entry', ctl.do(self.members[0], 'check'))

    def test_a_recovered_cluster_keeps_the_version_and_the_rules_of_its_log(self):
        self.start()
        ctl.do(self.members[0], 'snapshot', '1')
        for number in 1, 2, 3:
            self.replace(number, NEW)
        self.await_version(1)
        self.load.await_more()
        self.load.stop()
        first = self.members[0]
        ctl.do(first, 'check')
        for member in self.members:
            member.kill()
        done = ctl.pipe('--yes', 'recover', f'{first.directory}/data')
        self.assertEqual(done.returncode, 0, done.stderr)
        first.command.append('--troupe.manual-upgrade')
        self.assertEqual(int(first.start().ask('ann 10')), self.load.balances[-1] + 9)


if __name__ == '__main__':
    unittest.main()
