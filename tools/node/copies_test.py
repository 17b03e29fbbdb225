"""Real nodes on data directories that were copied, rolled back or lost."""

import shutil
import subprocess
import unittest

from testing.process import ctl, nodes


def copy_of(test, node, *flags):
    """Returns a node at other addresses with a copy of this stopped node's directory."""
    copy = nodes.member(test, node.number, f'--join=127.0.0.1:{node.raft_port}', *flags)
    shutil.copytree(f'{node.directory}/.local', f'{copy.directory}/.local')
    return copy


def addresses(node):
    return ctl.members(node)['addresses']


class CopiesTest(unittest.TestCase):

    def assert_refused(self, node, *words):
        """The node stops by itself, and does not start again."""
        node.launch()
        self.assertEqual(node.process.wait(timeout=60), 1, node.log())
        for flags in [], ['--check']:
            node.flags += flags
            node.launch()
            self.assertEqual(node.process.wait(timeout=60), 2, node.log())
            for word in 'refused for good', 'ctl recover', *words:
                self.assertIn(word, node.log())
        node.flags.remove('--check')

    def test_a_copy_beside_its_original_is_refused_and_can_become_a_separate_cluster(self):
        cluster = nodes.three_nodes(self)
        self.assertEqual(cluster[0].call('SET', 'order', 'real'), 'OK')
        nodes.await_same_log(self, cluster)
        before = addresses(cluster[0])
        cluster[2].stop()
        copy = copy_of(self, cluster[2])
        cluster[2].start()
        self.assert_refused(copy, 'it is a copy')
        subprocess.run([nodes.CTL, '--yes', 'recover', copy.data_dir(),
                        f'127.0.0.1:{copy.raft_port}'], check=True, capture_output=True)
        self.assertEqual(copy.start().call('GET', 'order'), 'real')
        self.assertEqual(copy.call('FLUSHALL'), 'OK')
        self.assertEqual([node.call('GET', 'order') for node in cluster], ['real'] * 3)
        self.assertEqual(addresses(cluster[0]), before)

    def test_a_move_works_and_the_directory_that_it_leaves_behind_is_refused(self):
        cluster = nodes.three_nodes(self)
        self.assertEqual(cluster[0].call('SET', 'order', 'real'), 'OK')
        nodes.await_same_log(self, cluster)
        old = cluster.pop()
        old.stop()
        moved = copy_of(self, old).start()
        self.assertEqual(moved.call('SET', 'moved', 'yes'), 'OK')
        nodes.await_same_log(self, [*cluster, moved])
        self.assert_refused(old, 'it is a copy')
        self.assertEqual(addresses(moved)['3'], f'127.0.0.1:{moved.raft_port}')

    def test_a_node_that_would_found_a_cluster_alone_has_no_other_members(self):
        first = nodes.member(self, 1).start()
        lone = list(first.flags)
        nodes.await_leader([first])
        code, _, said = ctl.run(first.raft_port, 'add-learner', '2', '127.0.0.1:1', timeout=30)
        self.assertEqual((code, 'stays alone' in said), (ctl.REFUSED, True), said)

        second = nodes.joining(self, 2, nodes.allow_joins(first)).start()
        first.kill()
        both = [f'127.0.0.1:{node.raft_port}' for node in (first, second)]
        for flags in [], [f'--cluster=1={both[0]}']:
            first.flags = lone + flags
            self.assertEqual(first.launch().process.wait(timeout=60), 2, first.log())
            self.assertIn(','.join(both), first.log())
        first.wipe()
        first.flags = [*lone, f'--cluster=1={both[0]},2={both[1]}', '--quorum=majority(1)']
        self.assertEqual(first.launch().process.wait(timeout=60), 2, first.log())
        self.assertIn('needs two voters', first.log())

    def test_a_founder_that_loses_its_data_and_its_join_stops_and_rejoins_as_its_log_says(self):
        first = nodes.allow_joins(nodes.member(self, 1).start())
        others = [nodes.joining(self, number, first).start() for number in (2, 3)]
        self.assertEqual(first.call('SET', 'lock', 'held'), 'OK')
        first.kill()
        first.wipe()
        first.flags.pop()
        self.assert_refused(first, 'founder', 'ctl remove 1')
        ctl.do(others[0], 'remove', '1')
        first.wipe()
        first.flags.append(f'--join=127.0.0.1:{others[0].raft_port}')
        self.assertEqual(first.start().call('GET', 'lock'), 'held')

    def test_a_directory_of_an_earlier_cluster_at_the_same_addresses_is_refused(self):
        cluster = nodes.three_nodes(self)
        first, _, third = cluster
        self.assertEqual(third.call('SET', 'cluster', 'earlier'), 'OK')
        for node in cluster:
            node.stop()
        earlier = copy_of(self, third)
        for node in cluster:
            node.wipe()
            node.launch()
        for node in cluster:
            node.await_ready()
        self.assertEqual(first.call('SET', 'cluster', 'later'), 'OK')
        ctl.do(first, 'remove', '3')
        third.stop()
        third.wipe()
        shutil.copytree(f'{earlier.directory}/.local', f'{third.directory}/.local',
                        dirs_exist_ok=True)
        third.launch()
        ctl.run(first.raft_port, 'add-learner', '3', f'127.0.0.1:{third.raft_port}', timeout=2)
        third.await_said('another cluster that was set up with the same addresses')
        self.assertNotEqual(ctl.run(first.raft_port, 'health')[0], ctl.DONE)
        self.assertEqual(first.call('GET', 'cluster'), 'later')

    def test_no_node_of_a_cluster_from_ctl_init_bootstraps_on_an_empty_disk(self):
        cluster = [nodes.member(self, number) for number in (1, 2)]
        first, second = cluster
        for node in cluster:
            node.flags.append('--join=' + ','.join(f'127.0.0.1:{n.raft_port}' for n in cluster))
            node.launch()
        first.await_said('waits to join')
        members = f'1=127.0.0.1:{first.raft_port}'
        self.assertEqual(ctl.run(first.raft_port, 'init', '1')[0], ctl.USAGE)
        self.assertIn('not listed', ctl.run(first.raft_port, 'init', '2=127.0.0.1:1')[2])
        for _ in range(2):
            self.assertEqual(ctl.do(first, 'init', members), 'done\n')
        for node in cluster:
            node.await_ready()
        code, _, said = ctl.run(second.raft_port, 'init', f'2=127.0.0.1:{second.raft_port}')
        self.assertEqual((code, 'has a cluster already' in said), (ctl.REFUSED, True))
        for node in cluster:
            node.kill()
        first.wipe()
        first.launch().await_said('waits to join')
        self.assertEqual(first.status()['last_log_index'], 0)


if __name__ == '__main__':
    unittest.main()
