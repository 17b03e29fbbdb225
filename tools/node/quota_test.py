"""The limits of a cluster, and the way out when a command kills its nodes all the same."""

import contextlib
import re
import unittest

from testing.process import ctl, nodes, resp

MIB = 'x' * (1 << 20)


def maxmemory_at(node):
    return int(node.call('CONFIG', 'GET', 'maxmemory')[1])


class QuotaTest(unittest.TestCase):

    def test_the_least_maxmemory_of_the_members_holds_at_every_replica(self):
        cluster = nodes.several_nodes(self, 3, '--maxmemory=1GiB')
        nodes.await_leader(cluster)
        small = cluster[2]
        small.kill()
        small.flags += ['--maxmemory=4MiB', '--machine=rocksdb']
        small.start()
        nodes.await_until('all know it', lambda: {*map(maxmemory_at, cluster)} == {4 << 20})
        nodes.await_until('a log names the strictest member',
                          lambda: 'limits of node 3: --maxmemory=4194304' in cluster[0].log())
        with self.assertRaisesRegex(resp.Error, '^OOM command not allowed'):
            for key in range(5):
                cluster[0].call('SET', key, MIB)
        self.assertEqual(cluster[1].call('DEL', 0), 1)
        self.assertEqual(cluster[1].call('SET', 4, MIB), 'OK')
        self.assertIn('maxmemory:4194304', cluster[0].call('INFO', 'memory'))
        nodes.await_until('the states are equal',
                          lambda: ctl.run(small.raft_port, 'check')[0] == ctl.DONE)
        small.kill()
        nodes.await_until('it is removed',
                          lambda: ctl.run(cluster[0].raft_port, 'remove', '3')[0] == ctl.DONE)
        nodes.await_until('its limit is gone', lambda: maxmemory_at(cluster[0]) == 1 << 30)

    @unittest.skipIf(nodes.ALLOWANCE > 1, 'sanitizers do not run under an rlimit')
    def test_a_limit_of_the_address_space_refuses_writes_and_allows_a_restart(self) -> None:
        node = nodes.one_node(self)
        node.wrapper = ('prlimit', f'--as={2 << 30}', '--core=0')
        node.start()
        nodes.await_until('its limits hold', lambda: maxmemory_at(node) > 0)
        with self.assertRaisesRegex(resp.Error, '^OOM command not allowed'):
            for key in range(300):
                node.call('SETRANGE', key, 8 << 20, 'x')
        node.kill()
        node.start()

        def has_replayed() -> bool:
            with contextlib.suppress(TimeoutError, resp.Error):
                return bool(node.call('EXISTS', 0))
            return False
        nodes.await_until('the replay of its large log', has_replayed, 180)
        self.assertEqual(node.call('DEL', 0), 1)

    @unittest.skipIf(nodes.ALLOWANCE > 1, 'sanitizers do not run under an rlimit')
    def test_a_command_that_kills_the_node_is_found_and_skipped(self):
        node = nodes.one_node(self)
        node.wrapper = ('prlimit', f'--data={1 << 30}', '--core=0')
        node.flags.append('--command_budget=100GiB')
        node.start().call('SET', 'picture:1', MIB)
        nodes.await_until('its limits hold', lambda: maxmemory_at(node) > 0)
        node.call('RPUSH', 'views', *[1] * 2000)
        with self.assertRaises((OSError, resp.Error)):
            node.call_once('SORT', 'views', 'GET', 'picture:*', 'STORE', 'shown')
        self.assertNotEqual(node.process.wait(60), 0)

        node.flags.append('--log_each_entry')
        self.assertNotEqual(node.launch().process.wait(60), 0)
        last = re.findall(r'applying entry (\d+)', node.log())[-1]
        node.flags[-1] = f'--skip_entries={last}'
        self.assertEqual(node.start().call('LLEN', 'views'), 2000)
        nodes.await_until('a snapshot', lambda: node.status()['snapshot_index'] >= int(last))
        node.kill()
        node.flags.pop()
        self.assertEqual(node.start().call('EXISTS', 'views', 'shown'), 1)


if __name__ == '__main__':
    unittest.main()
