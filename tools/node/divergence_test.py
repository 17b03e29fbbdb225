"""Three real nodes compare their states, and name and rebuild one that was made to differ."""

import json
import subprocess
import unittest
import urllib.error
import urllib.request

from testing.process import ctl, nodes


def page(port, path):
    try:
        with urllib.request.urlopen(f'http://127.0.0.1:{port}{path}', timeout=20) as answer:
            return answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.read().decode()


class DivergenceTest(unittest.TestCase):

    def start(self, *flags):
        self.nodes = nodes.three_nodes(self, '--machine=rocksdb', *flags)
        for i in range(50):
            self.nodes[0].call('RPUSH', f'list{i % 3}', 'x' * 200)
        self.nodes[0].call('SET', 'k', 'right')
        nodes.await_same_log(self, self.nodes)

    def tamper(self, node, value):
        node.stop()
        subprocess.run(['tools/node/kv/tamper', node.data_dir(), 'k', value], check=True,
                       timeout=60)

    def check(self):
        def conclusive():
            code, said, _ = ctl.run(self.nodes[0].raft_port, '--json', 'check')
            return said and code in (ctl.DONE, ctl.REFUSED) and json.loads(said)
        return nodes.await_until('a check', conclusive, 60)

    def test_a_leader_that_differs_is_named_stops_answering_and_is_rebuilt(self):
        self.start()
        other, _, wrong = self.nodes
        self.assertEqual(self.check()['result'], 'equal')
        self.assertIn('has not halted', ctl.run(other.raft_port, 'rebuild', '3')[2])
        # Otherwise it would repeat that check at its start, and halt before it can lead.
        other.call('SET', 'after', 'the check')
        nodes.await_same_log(self, self.nodes)
        self.tamper(wrong, 'wrong')
        port = nodes.free_ports()
        wrong.flags.append(f'--http_address=127.0.0.1:{port}')
        wrong.start()
        ctl.do(other, 'transfer', '3')
        ctl.do(other, 'snapshot', '3')
        self.assertEqual(self.check()['diverged'], [3])
        wrong.await_said('state machine halted: node 3 has diverged')
        other.await_said('node 3 has diverged')
        for _ in 'before', 'after a restart':
            nodes.await_until('another leads', lambda: ctl.do(other, 'leader') != '3\n')
            self.assertEqual(ctl.do(wrong, 'get', 'k'), 'right\n')
            self.assertEqual(ctl.run(wrong.raft_port, '--read=stale', 'get', 'k')[0], ctl.REFUSED)
            self.assertEqual(ctl.run(other.raft_port, 'snapshot', '3')[0], ctl.REFUSED)
            self.assertIn('troupe_machine_halted{reason="diverged"} 1', page(port, '/metrics'))
            self.assertIn('the state machine has halted', page(port, '/readyz'))
            self.assertIn('node 3 has halted', ctl.run(other.raft_port, 'health')[1])
            wrong.kill()
            wrong.launch()
            wrong.await_said('state machine halted')
        ctl.do(other, 'rebuild', '3')
        self.assertEqual(ctl.do(wrong, '--read=stale', 'get', 'k'), 'right\n')
        wrong.kill()
        wrong.start()
        self.assertEqual(self.check()['result'], 'equal')

    def test_members_compare_by_themselves_in_memory_and_on_rocksdb(self):
        self.start('--check_interval=500ms')
        in_memory, _, wrong = self.nodes
        in_memory.stop()
        in_memory.flags.remove('--machine=rocksdb')
        in_memory.start()
        self.assertEqual(self.check()['result'], 'equal')
        self.tamper(wrong, 'wrong')
        wrong.launch().await_said('differs from that of nodes 1, 2')

    def test_without_a_majority_no_node_halts(self):
        self.start()
        for node, value in zip(self.nodes[1:], 'ab'):
            self.tamper(node, value)
            node.start()
        self.assertEqual(self.check()['result'], 'different')
        for node in self.nodes:
            node.await_said('none has a majority')
            self.assertNotIn('halted', node.status()['state_machine'])
        self.assertEqual(ctl.run(self.nodes[0].raft_port, 'health')[0], ctl.DEGRADED)


if __name__ == '__main__':
    unittest.main()
