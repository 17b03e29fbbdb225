"""A request id follows a write from a client's connection through the actors of all nodes."""

import collections
import json
import re
import subprocess
import unittest

from testing.process import nodes


class TraceTest(unittest.TestCase):

    def test_a_request_id_follows_a_write_through_actors_and_nodes(self):
        # A batch bears the id of its first request. Other limits would take writes to announce.
        cluster = nodes.three_nodes(self, '--log_level=trace', '--maxmemory=0',
                                    '--command_budget=256MiB')
        leader = nodes.await_leader(cluster)
        leader.await_said('machine version 3 from entry')
        nodes.await_same_log(self, cluster)
        follower = next(node for node in cluster if node is not leader)
        self.assertEqual(follower.call('SET', 'traced', 'yes'), 'OK')
        nodes.await_same_log(self, cluster)
        for node in cluster:
            node.stop()  # flushes its log
        request = re.search(r'forwards request=(\d+)', follower.log()).group(1)
        for where in ('leader.propose', 'leader.seal', 'replicator.send'):
            self.assertRegex(leader.log(), rf'{re.escape(where)}{{[^}}]*request={request}\b')
        for node in cluster:
            self.assertRegex(node.log(), rf'log_store.append{{[^}}]*request={request}\b')
            self.assertRegex(node.log(), rf'applies [^\n]*request={request}\b')
        logs = {node: f'{node.directory}/log' for node in cluster}
        steps = self.traced('--request', request, *logs.values())[f'request {request}']
        for log in logs.values():
            self.assertIn((log, 'log_store.append'), steps)
            self.assertIn((log, 'state_machine.apply'), steps)
        self.assertIn((logs[leader], 'leader.seal'), steps)
        self.assertTrue(self.traced(*logs.values()))  # the requests of the last second

    def traced(self, *words):
        """Returns what `ctl trace` shows: by request, the names of steps and the logs that have
        them."""
        run = subprocess.run([nodes.CTL, 'trace', *words], timeout=60, capture_output=True,
                             check=True)
        events = json.loads(run.stdout)['traceEvents']
        names = {(event['name'], event['pid'], event['tid']): event['args']['name']
                 for event in events if event['ph'] == 'M'}
        steps = collections.defaultdict(set)
        for event in events:
            if event['ph'] == 'X':
                log = names['process_name', event['pid'], 0]
                request = names['thread_name', event['pid'], event['tid']]
                steps[request].add((log, event['name']))
        return steps


if __name__ == '__main__':
    unittest.main()
