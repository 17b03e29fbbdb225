"""A restored or recovered cluster has the old state, and repeats no number of the old cluster."""

import select
import shutil
import socket
import unittest

from testing.process import ctl, nodes


class InMemoryTest(unittest.TestCase):
    MACHINE = '--machine=memory'

    def setUp(self):
        self.highest = (0, 0, 0)

    def assert_numbers_grew(self, node):
        """Compares fencing token, session id and term with those of the cluster before."""
        def numbers():
            return (node.call('LOGINDEX'), int(node.call('SESSION', 'NEW')[1:]),
                    node.status()['vote']['term'])
        for now, before in zip(numbers(), self.highest):
            self.assertTrue(before < now < 2 ** 53, (before, now))
        self.highest = [numbers() for _ in range(5)][-1]

    def backup(self, node):
        file = f'{node.directory}/backup'
        ctl.do(node, 'backup', file)
        return file

    def node_in(self, directory, *flags):
        self.addCleanup(shutil.rmtree, directory)
        return nodes.member(self, 1, f'--data_dir={directory}/data', self.MACHINE, *flags)

    def restored(self, file):
        place = nodes.make_dir()
        node = self.node_in(place)
        code, _, said = ctl.run(
            0, 'restore', file, f'{place}/data', f'1=127.0.0.1:{node.raft_port}')
        self.assertEqual(code, ctl.DONE, said)
        return node.start()

    def recover(self, directory, *address):
        code, _, said = ctl.run(0, 'recover', '--yes', directory, *address)
        self.assertEqual(code, ctl.DONE, said)
        shutil.rmtree(f'{directory}.before-recovery')

    def test_numbers_grow_when_backups_are_restored_twice_and_backed_up_again(self):
        node = nodes.member(self, 1, self.MACHINE).start()
        node.call('SET', 'k', 'v')
        for _ in range(2):
            file = self.backup(node)
            for _ in range(2):
                self.assert_numbers_grew(node)
                node.kill()
                node = self.restored(file)
        self.assert_numbers_grew(node)
        self.assertEqual(node.call('GET', 'k'), 'v')

    def test_each_restore_is_another_cluster(self):
        file = self.backup(nodes.member(self, 1, self.MACHINE).start())
        ids = set()
        for backup in (file, self.backup(self.restored(file)), self.backup(self.restored(file))):
            with open(backup, 'rb') as content:
                ids.add(content.read(24)[16:])  # storage/FORMAT.md
        self.assertEqual(len(ids), 3)

    def test_a_lagging_survivor_keeps_its_results_and_contacts_no_old_member(self):
        cluster = nodes.three_nodes(self, self.MACHINE)
        survivor, *others = cluster
        survivor.call('SADD', 'set', *range(100))
        survivor.call('SPOP', 'set', 30)
        session = survivor.call('SESSION', 'NEW')
        token = survivor.call('SESSION', session, 1, 'LOGINDEX')
        left = sorted(survivor.call('SMEMBERS', 'set'))
        nodes.await_same_log(self, cluster)
        survivor.stop()
        self.assert_numbers_grew(nodes.await_leader(others))
        for node in others:
            node.kill()
        old_ports = [self.enterContext(socket.create_server(('127.0.0.1', node.raft_port)))
                     for node in others]
        for _ in range(2):
            survivor.kill()
            self.recover(survivor.data_dir())
            self.assert_numbers_grew(survivor.start())
            self.assertEqual(sorted(survivor.call('SMEMBERS', 'set')), left)
            self.assertEqual(survivor.call('SESSION', session, 1, 'LOGINDEX'), token)
            session = survivor.call('SESSION', 'NEW')
            token = survivor.call('SESSION', session, 1, 'LOGINDEX')
            left.remove(survivor.call('SPOP', 'set'))
        joined = nodes.joining(self, 4, survivor, self.MACHINE).start()
        nodes.await_same_log(self, [survivor, joined])
        self.assertEqual(sorted(joined.call('READ', 'stale', 'SMEMBERS', 'set')), left)
        self.assertEqual(select.select(old_ports, [], [], 0)[0], [])

    def test_a_copy_becomes_a_separate_cluster_at_another_address(self):
        original = nodes.member(self, 1, self.MACHINE).start()
        original.call('SET', 'k', 'production')
        original.stop()
        place = nodes.make_dir()
        shutil.copytree(original.data_dir(), f'{place}/data')
        original.start()
        copy = self.node_in(place)
        address = f'127.0.0.1:{copy.raft_port}'
        self.recover(f'{place}/data', address)
        self.assertEqual(copy.start().call('GETSET', 'k', 'staging'), 'production')
        members = ctl.members(copy)
        self.assertEqual((members['addresses'], original.call('GET', 'k')),
                         ({'1': address}, 'production'))


class OnRocksdbTest(InMemoryTest):
    MACHINE = '--machine=rocksdb'


if __name__ == '__main__':
    unittest.main()
