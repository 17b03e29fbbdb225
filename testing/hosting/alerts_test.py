"""A Prometheus server watches real hosts, with Troupe's alerts and dashboard."""

import json
import unittest

from testing.hosting import depots
from testing.process import ctl, nodes, prometheus


class AlertsTest(unittest.TestCase):

    def setUp(self):
        self.hosts = depots.three_hosts(self, 2)
        self.server = prometheus.Prometheus(self, [host.http_port for host in self.hosts])
        self.client = depots.Client(self, self.hosts[0], 2).start()

    def await_alert(self, alert):
        return nodes.await_until(f'{alert} fires', lambda: self.server.firing().get(alert), 90)

    def await_quiet(self, alert):
        nodes.await_until(f'{alert} ends', lambda: alert not in self.server.firing(), 90)

    def test_undelivered_calls_dead_hosts_and_groups_without_a_leader_fire(self):
        self.assertEqual(self.client.ask('deposit g0 missing'), '1')
        self.await_alert('TroupeDeliveriesStalled')
        self.assertRegex(''.join(host.log() for host in self.hosts),
                         r'\[g0\].*calls to missing are not delivered')
        ctl.do(self.hosts[0], 'create-group', 'missing', 'account', '1', '2', '3')
        self.await_quiet('TroupeDeliveriesStalled')
        self.hosts[2].kill()
        self.assertIn(f':{self.hosts[2].http_port} ', self.await_alert('TroupeNodeDown'))
        self.assertIn('host 3', self.await_alert('TroupeHostSilent'))
        self.hosts[1].kill()
        self.await_alert('TroupeGroupsWithoutLeader')
        self.hosts[1].start()
        self.await_quiet('TroupeGroupsWithoutLeader')

    def test_a_failed_group_fires_and_the_dashboard_has_data(self):
        self.assertEqual(self.client.ask('deposit g0 g0'), '1')
        with open('tools/http/dashboard.json', encoding='ascii') as file:
            dashboard = json.load(file)
        self.assertIn('troupe_info', dashboard['templating']['list'][1]['query'])
        shared = 'Ready nodes', 'Writes/s', 'Least free disk space', 'Versions', 'Memory'
        panels = [panel for panel in dashboard['panels']
                  if panel['title'] in shared or panel['title'].startswith('Hosts: ')]
        self.assertGreater(len(panels), len(shared))
        for target in (target for panel in panels for target in panel['targets']):
            query = target['expr'].replace('$job', 'cluster').replace('$__rate_interval', '1m')
            nodes.await_until(f'{query} has data', lambda query=query: self.server.query(query))
        self.client.tell('poison g1')
        self.await_alert('TroupeGroupsFailed')


if __name__ == '__main__':
    unittest.main()
