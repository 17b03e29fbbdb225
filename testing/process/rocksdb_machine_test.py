"""Nodes whose machine keeps its state in RocksDB. They keep their state over restarts, and a cluster
in memory can move there."""

import glob
import os
import shutil
import unittest

from testing.process import ctl, nodes, snapshot_process_test

ON_ROCKSDB = ('--machine=rocksdb',)
# Several times the size of its cache.
LARGE_MEGABYTES, LARGE_RESIDENT = 300, 200_000_000


def held_at_start(node):
    """Returns the last entry that the node's machine had at its last start."""
    line = next(line for line in node.log().splitlines() if 'database has applied up to' in line)
    return int(line.split()[-1])


def contents(node):
    """Returns all keys and values of the node itself."""
    connection, cursor, found = node.connect(), '0', {}
    while True:
        cursor, keys = connection.call('READ', 'stale', 'SCAN', cursor, 'COUNT', '1000')
        for key in keys:
            found[key] = connection.call('READ', 'stale', 'GET', key)
        if cursor == '0':
            connection.close()
            return found


def write(node, name, count):
    connection = node.connect()
    for i in range(count):
        connection.call('SET', f'{name}{i}', f'{name} {i}')
        connection.call('INCR', 'counter')
    connection.close()


class RocksdbMachineTest(unittest.TestCase):

    def alone(self):
        """Returns a started cluster of one node."""
        node = nodes.one_node(self)
        node.flags.extend(ON_ROCKSDB)
        return node.start()

    def test_what_was_acknowledged_outlives_a_kill_of_all_and_a_joiner_gets_it(self):
        cluster = nodes.three_nodes(self, *ON_ROCKSDB)
        leader = nodes.await_leader(cluster)
        self.assertEqual(leader.status()['machine'], 'rocksdb')
        write(leader, 'before', 300)
        for node in cluster:
            snapshot_process_test.compact(node, leader)
        leader.call('FLUSHALL')
        write(leader, 'after', 300)
        for node in cluster:
            node.kill()
        for node in cluster:
            node.launch()
        for node in cluster:
            node.await_ready()
        leader = nodes.await_leader(cluster)
        self.assertEqual(leader.call('GET', 'counter'), '300')
        for node in cluster:
            snapshot_process_test.compact(node, leader)
        joined = nodes.joining(self, 4, leader, *ON_ROCKSDB).start()
        joined.await_said('installs a snapshot')
        leader.call('INCR', 'counter')
        nodes.await_same_log(self, [*cluster, joined])
        expected = {f'after{i}': f'after {i}' for i in range(300)} | {'counter': '301'}
        for node in [*cluster, joined]:
            self.assertEqual(contents(node), expected)

    def test_a_node_that_was_stopped_has_nothing_to_apply(self):
        node = self.alone()
        write(node, 'key', 100)
        # `applied_index` may be updated after the reply to the last write.
        applied = node.status()['committed_index']
        node.stop()
        node.start()
        self.assertEqual(held_at_start(node), applied)
        self.assertEqual(node.call('GET', 'counter'), '100')
        node.kill()
        shutil.rmtree(f'{node.data_dir()}/machine')
        node.start()
        self.assertEqual(held_at_start(node), 0)
        self.assertEqual(node.call('GET', 'counter'), '100')

    def test_a_damaged_state_is_made_anew_from_snapshot_and_log(self):
        node = self.alone()
        write(node, 'before', 100)
        snapshot_process_test.compact(node, node)
        write(node, 'after', 100)
        before = contents(node)
        node.stop()
        for manifest in glob.glob(f'{node.data_dir()}/machine/state/MANIFEST-*'):
            nodes.flip(manifest, os.path.getsize(manifest) // 2)
        node.start()
        node.await_said('database is unusable; rebuilding it')
        self.assertEqual(node.call('GET', 'counter'), '200')
        self.assertEqual(contents(node), before)

    def test_a_corrupt_table_that_the_snapshot_links_is_replaced_by_another_member(self):
        cluster = nodes.three_nodes(self, *ON_ROCKSDB)
        leader = nodes.await_leader(cluster)
        snapshot_process_test.fill(leader, 4)
        snapshot_process_test.await_same_state(self, cluster)
        for node in cluster:
            snapshot_process_test.compact(node, leader)
        victim = next(node for node in cluster if node is not leader)
        victim.stop()
        self.assertEqual(ctl.run(0, 'verify', victim.data_dir())[0], 0)
        table = max(glob.glob(f'{victim.data_dir()}/machine/state/*.sst'), key=os.path.getsize)
        self.assertEqual(os.stat(table).st_nlink, 2)
        nodes.flip(table, 1000)
        self.assertEqual(ctl.run(0, 'verify', victim.data_dir())[0], 2)
        # The scrub finds it, and so does the snapshot that is then taken.
        victim.launch()

        def has_exited():
            leader.call('INCR', 'counter')
            return victim.process.poll() is not None
        nodes.await_until('it exits', has_exited)
        victim.start()
        snapshot_process_test.await_same_state(self, cluster)
        self.assertEqual(contents(victim), contents(leader))

    def test_a_cluster_moves_from_memory_one_node_after_another(self):
        cluster = nodes.three_nodes(self)
        leader = nodes.await_leader(cluster)
        write(leader, 'before', 200)
        for node in cluster:
            snapshot_process_test.compact(node, leader)
        write(leader, 'after', 50)
        before = contents(leader)
        for node in cluster:
            node.stop()
            node.flags.extend(ON_ROCKSDB)
            node.start()
            nodes.await_leader(cluster)
        nodes.await_same_log(self, cluster)
        for node in cluster:
            self.assertEqual(node.status()['machine'], 'rocksdb')
            self.assertEqual(contents(node), before)

    def test_a_node_in_memory_says_what_it_lacks_to_join_one_on_rocksdb(self):
        node = nodes.allow_joins(nodes.member(self, 1, *ON_ROCKSDB).start())
        write(node, 'key', 10)
        snapshot_process_test.compact(node, node)
        other = nodes.joining(self, 2, node).launch()
        nodes.await_until('it ends', lambda: other.process.poll() is not None)
        self.assertIn('start this node with --machine=rocksdb', other.log())

    def test_a_node_does_not_start_with_a_machine_that_cannot_take_its_snapshot(self):
        node = self.alone()
        write(node, 'key', 10)
        snapshot_process_test.compact(node, node)
        node.stop()
        node.flags.remove(*ON_ROCKSDB)
        node.launch()
        nodes.await_until('it ends', lambda: node.process.poll() is not None)
        self.assertEqual(node.process.poll(), 2)
        self.assertIn('start this node with --machine=rocksdb', node.log())
        self.assertNotIn('\nready\n', node.log())

    def test_a_node_that_returns_to_memory_before_a_snapshot_leaves_no_database(self):
        node = self.alone()
        self.assertEqual(node.call('SET', 'k', 'v'), 'OK')
        node.kill()
        node.flags.remove(*ON_ROCKSDB)
        self.assertEqual(node.start().call('GET', 'k'), 'v')
        self.assertFalse(os.path.exists(f'{node.data_dir()}/machine/state'))

    def test_a_state_that_is_larger_than_its_memory_is_served(self):
        node = self.alone()
        snapshot_process_test.fill(node, LARGE_MEGABYTES)
        snapshot_process_test.compact(node, node)
        connection = node.connect()
        for i in range(0, 10 * LARGE_MEGABYTES, 7):
            self.assertEqual(len(connection.call('GET', f'big{i}')), 100_000)
        connection.close()
        self.assertEqual(node.call('DBSIZE'), 10 * LARGE_MEGABYTES)
        self.assertLess(node.resident_bytes(), LARGE_RESIDENT * nodes.ALLOWANCE)


if __name__ == '__main__':
    unittest.main()
