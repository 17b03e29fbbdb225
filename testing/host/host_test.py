"""Nodes inside CAF programs that have modules, settings, actors and peers of their own."""

import time
import unittest

from testing.process import ctl, formation, nodes, programs

HOST = 'testing/host/host'
SETTINGS = (
    ('--scheduler.policy=sharing', '--scheduler.max-threads=1', '--scheduler.max-throughput=1',
     '--middleman.workers=3'),
    ('--scheduler.max-threads=5', '--middleman.max-consecutive-reads=1000',
     '--middleman.heartbeat-interval=1min', '--middleman.connection-timeout=10min',
     '--middleman.app-identifiers=["ours"]'),
    ('--scheduler.max-threads=2', '--middleman.heartbeat-interval=200ms',
     '--middleman.connection-timeout=20s', '--middleman.enable-automatic-connections'),
)


class HostTest(unittest.TestCase):

    def setUp(self):
        raft, self.own = nodes.free_ports(3), nodes.free_ports(9)
        self.addresses = [f'127.0.0.1:{raft + i}' for i in range(3)]
        cluster = ','.join(f'{i + 1}={address}' for i, address in enumerate(self.addresses))
        self.hosts = [programs.Member(self, HOST, i + 1, raft + i, f'--troupe.cluster={cluster}',
                                      f'--port={self.own + 3 * i}', *settings, polls=i == 1).start()
                      for i, settings in enumerate(SETTINGS)]
        formation.await_registration(self.hosts)
        for total, host in enumerate(self.hosts, 1):
            self.assertEqual(host.ask('add 1'), str(total))

    def lead(self, host):
        nodes.await_until('it leads', lambda: ctl.run(
            host.raft_port, 'transfer', str(host.number))[0] == ctl.DONE)

    def test_settings_and_modules_stay_the_hosts_and_it_exits(self):
        self.assertRegex(self.hosts[0].ask('settings'), r'^\(1, 1, ".*work_sharing.*", 0')
        self.assertRegex(self.hosts[1].ask('settings'), r'^\(5, .*work_stealing.*, 10min\)')
        self.assertIn('troupe_members{kind=', self.hosts[2].ask('metrics'))
        # At the third, CAF's own frequent heartbeats would break its handshakes now and then.
        for host in self.hosts[:2]:
            self.assertEqual(host.ask('secure'), '7')
        for host in self.hosts:
            self.assertEqual(host.end(), 0)

    def test_a_peer_without_troupe_uses_the_replicated_actor_across_a_long_silence(self):
        peer = programs.Program(self, 'testing/host/peer', f'--port={self.own}',
                                f'--raft-port={self.hosts[0].raft_port}').start()
        self.assertEqual(peer.ask('10'), '7 13')
        self.lead(self.hosts[1])
        self.hosts[1].kill()
        time.sleep(4)  # longer than the timeout of Troupe's own connections
        self.assertEqual(peer.ask('10'), '7 23')

    def test_the_others_serve_while_the_leaders_host_occupies_its_scheduler(self):
        self.lead(self.hosts[1])
        self.hosts[1].ask('block')
        self.assertEqual(self.hosts[0].ask('add 1'), '4')

    def test_a_client_without_a_node_moves_to_another_member(self):
        self.lead(self.hosts[0])
        client = programs.Program(self, HOST, '--connect=["' + '","'.join(self.addresses) + '"]')
        client.start().tell('\n'.join(['1'] * 300))
        nodes.await_until('it is at work', lambda: len(client.lines) > 20, 60)
        self.hosts[0].kill()
        nodes.await_until('all answers', lambda: len(client.lines) > 300, 300)
        self.assertEqual(client.end(), 0)
        self.assertIn('the cluster has no handler for std::', client.lines[0])
        self.assertEqual(client.lines[1:], [str(total) for total in range(4, 304)])


if __name__ == '__main__':
    unittest.main()
