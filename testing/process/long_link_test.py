"""Three nodes on three continents: each answer takes half a second."""

import time
import unittest

from testing.process import ctl, links, nodes

DELAY = 0.25  # in each direction
ELECTION_TIMEOUT_MAX = 4
TIMING = ('--election_timeout_min=2s', f'--election_timeout_max={ELECTION_TIMEOUT_MAX}s',
          '--heartbeat_interval=500ms')


class LongLinkTest(unittest.TestCase):

    def setUp(self):
        network, self.nodes = links.cluster(self, 3, *TIMING)
        for node in self.nodes:
            for link in network.links(node):
                link.change(delay=DELAY)
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.await_ready()

    def test_cluster_forms_and_serves(self):
        start = time.monotonic()
        # The nodes connect, ask each other for data, and elect. That takes some round trips and an
        # election timeout, or several if two nodes campaign at once.
        leader = nodes.await_leader(self.nodes, seconds=10 * ELECTION_TIMEOUT_MAX)
        print(f'a leader after {time.monotonic() - start:.1f} s', flush=True)
        with self.subTest('ctl'):
            self.check_ctl()
        term = leader.status()['vote']['term']
        self.write_for(2 * ELECTION_TIMEOUT_MAX)
        self.assertEqual(leader.status()['vote']['term'], term, 'an election without a reason')
        nodes.await_same_log(self, self.nodes)

    def write_for(self, seconds):
        """Writes at each node in turn."""
        clients = [node.connect() for node in self.nodes]
        start = time.monotonic()
        count = 0
        while time.monotonic() < start + seconds:
            count += 1
            self.assertEqual(clients[count % 3].call('INCR', 'count'), count)
        print(f'{count} writes, one after another, in {time.monotonic() - start:.1f} s', flush=True)
        for client in clients:
            client.close()

    def check_ctl(self):
        for node in self.nodes:
            port = node.raft_port
            for words in (('put', 'key', f'value {port}'), ('get', 'key'), ('members',)):
                code, out, said = ctl.run(port, *words, timeout=10)
                self.assertEqual(code, ctl.DONE, f'ctl {words}: {said}')
            self.assertEqual(node.call('GET', 'key'), f'value {port}')
            self.assertIn(str(port), out)

    def test_a_broken_connection_leaves_the_others_alone(self):
        network, cluster = links.cluster(self, 3)
        for node in cluster:
            node.start()
        nodes.await_leader(cluster)
        link = network.link(cluster[0], cluster[1])
        # Each of the two nodes has one for urgent messages and one for bulk.
        nodes.await_until('four connections', lambda: len(link.connections) == 4)
        before = set(link.connections)
        link.close(most=1)
        nodes.await_until('it is made again', lambda: link.connections - before)
        self.assertEqual(len(link.connections & before), 3)


if __name__ == '__main__':
    unittest.main()
