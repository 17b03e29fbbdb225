"""A Prometheus server watches real nodes: its alerts fire when something is wrong with them, and it
has data for each panel of the dashboard.

metrics_test has the tests of each alert's expression."""

import contextlib
import json
import time
import unittest

from testing.process import failing_disk, nodes, pages, prometheus, resp

DASHBOARD = 'tools/http/dashboard.json'


class PrometheusTest(unittest.TestCase):

    def start_three(self):
        """Returns nodes that are watched, with the ports of their pages."""
        ports = pages.three_nodes(self)
        for node in ports:
            node.launch()
        nodes.await_leader([node.await_ready() for node in ports])
        self.watch(ports.values())
        return ports

    def watch(self, ports):
        self.server = prometheus.Prometheus(self, ports)

    def await_quiet(self, *alerts):
        nodes.await_until(f'none of {alerts} fires',
                          lambda: not self.server.firing().keys() & set(alerts), seconds=60)

    def await_alert(self, alert):
        """Returns the cause that it gives."""
        return nodes.await_until(f'{alert} fires', lambda: self.server.firing().get(alert),
                                 seconds=60)

    def test_a_cluster_without_a_quorum(self):
        ports = self.start_three()
        self.await_quiet('TroupeNoLeader', 'TroupeNodeDown')
        lost, *others = ports
        lost.kill()
        self.assertIn(f'127.0.0.1:{ports[lost]} ', self.await_alert('TroupeNodeDown'))
        self.await_quiet('TroupeNoLeader')
        others[0].kill()
        self.assertIn('no quorum', self.await_alert('TroupeNoLeader'))
        others[0].start()
        self.await_quiet('TroupeNoLeader')

    def test_a_disk_that_is_slow_then_full_and_then_fails(self):
        node = nodes.one_node(self)
        port = pages.serve(node)
        disk = failing_disk.Disk(node)
        client = node.start().connect()
        self.addCleanup(client.close)
        client.call('SET', 'k', 'v')
        self.watch([port])
        self.await_quiet('TroupeDiskSlow', 'TroupeNodeDown')

        def fires_after_a_slow_write():
            until = time.monotonic() + 0.2
            with disk.stalled():
                client.send(resp.encode(['SET', 'k', 'v']))
                nodes.await_until('the disk was slow', lambda: time.monotonic() > until)
            self.assertEqual(client.read(), 'OK')
            return 'TroupeDiskSlow' in self.server.firing()
        nodes.await_until('TroupeDiskSlow fires', fires_after_a_slow_write, seconds=60)
        disk.full.touch()
        nodes.await_until('the log needs more space', lambda: 'READONLY' in str(
            client.pipeline([('SET', 'k', bytes(4 << 20))])), seconds=120)
        self.assertIn('is full', self.await_alert('TroupeDiskFull'))
        disk.full.unlink()
        self.await_quiet('TroupeDiskFull')
        disk.fails.touch()
        with contextlib.suppress(resp.Error, OSError):
            client.call('SET', 'k', 'v')
        self.assertIn(f'127.0.0.1:{port} ', self.await_alert('TroupeNodeDown'))

    def test_a_node_is_not_ready_while_its_disk_stalls(self):
        node = nodes.one_node(self)
        port = pages.serve(node)
        disk = failing_disk.Disk(node)
        node.start().call('SET', 'k', 'v')
        client = node.connect()
        self.addCleanup(client.close)
        with disk.stalled():
            client.send(resp.encode(['SET', 'k', 'w']))
            nodes.await_until('it says so', lambda: 'the disk' in pages.get(port, '/readyz')[1])
            self.assertIn('\ntroupe_ready 0\n', pages.get(port, '/metrics')[1])
        nodes.await_until('it is ready', lambda: pages.get(port, '/readyz')[0] == 200)

    def test_each_panel_of_the_dashboard_has_data(self):
        node = next(iter(self.start_three()))
        node.call('SET', 'k', 'v')
        with open(DASHBOARD, encoding='ascii') as file:
            panels = [p for p in json.load(file)['panels'] if not p['title'].startswith('Hosts: ')]
        for panel in panels:
            for target in panel['targets']:
                # Grafana puts the cluster that is chosen, and some scrapes, in these places.
                query = target['expr'].replace('$job', 'cluster').replace('$__rate_interval', '1m')
                nodes.await_until(f'"{panel["title"]}" has data: {query}',
                                  lambda query=query: self.server.query(query))


if __name__ == '__main__':
    unittest.main()
