"""Nodes and ctl with certificates: a running cluster moves to TLS, and nobody else gets in."""

import socket
import unittest

from testing.process import certificates, ctl, links, load, nodes


class TlsTest(unittest.TestCase):

    def setUp(self):
        self.files = certificates.make('node=127.0.0.1', 'operator')

    def restart(self, node, *tls):
        self.assertEqual(node.stop()[0], 0, node.log())
        node.flags = [f for f in node.flags if not f.startswith(('--tls', '--insecure'))]
        node.flags += tls
        node.start()

    def test_a_cluster_moves_to_tls_while_it_serves(self):
        cluster = nodes.three_nodes(self)
        running = load.Load('moving', cluster)
        # First all learn to speak both, then none speaks without TLS any more.
        for more in (['--insecure_raft_port'], []):
            for node in cluster:
                self.restart(node, *certificates.flags(self.files), *more)
                last = nodes.await_leader(cluster).status()['last_log_index']
                nodes.await_until('it has caught up',
                                  lambda: node.status()['applied_index'] >= last)
        running.finish()
        nodes.await_same_log(self, cluster)
        load.check_writes(self, cluster, running.writers)
        code, _, said = ctl.run(cluster[0].raft_port, 'members')
        self.assertEqual(code, ctl.REFUSED)
        self.assertIn('does it want TLS?', said)
        code, said, _ = ctl.run(cluster[0].raft_port,
                                *certificates.flags(self.files, 'operator'), 'members')
        self.assertEqual(code, ctl.DONE)
        self.assertIn('voter', said)

    def test_a_node_without_the_right_certificate_takes_no_part(self):
        cluster = nodes.three_nodes(self, *certificates.flags(self.files))
        leader = nodes.await_leader(cluster)
        outsider = next(node for node in cluster if node is not leader)
        rest = [node for node in cluster if node is not outsider]
        term = leader.status()['vote']['term']
        self.assertEqual(outsider.stop()[0], 0)
        outsider.flags = [f for f in outsider.flags if not f.startswith('--tls')]
        outsider.flags += certificates.flags(certificates.make('node=127.0.0.1'))
        outsider.launch()
        outsider.await_said('unknown CA')
        nodes.await_until('the others say why', lambda: any(
            'refused a connection from 127.0.0.1: ' in node.log() for node in rest))
        self.assertEqual(leader.call('SET', 'k', 'v'), 'OK')
        self.assertEqual(leader.status()['vote']['term'], term)

    def test_ctl_reaches_the_leader_by_way_of_a_follower(self):
        cluster = nodes.three_nodes(self, *certificates.flags(self.files))
        leader = nodes.await_leader(cluster)
        follower = next(node for node in cluster if node is not leader)
        tls = certificates.flags(self.files, 'operator')
        ctl.do(follower, *tls, 'backup', f'{nodes.make_dir()}/backup')
        self.assertIn('lag 0', ctl.do(follower, *tls, 'members'))

    def test_a_certificate_that_others_will_refuse_is_named_at_the_start(self):
        node = nodes.one_node(self)
        node.flags += certificates.flags(certificates.make('node=db1'))
        node.start()
        self.assertIn('other nodes will refuse this certificate: it is for db1, not for 127.0.0.1',
                      node.log())

    def check(self, *flags):
        node = nodes.one_node(self)
        node.flags += ['--check', *flags]
        return node.launch().process.wait(timeout=20), node.log()

    def test_check_refuses_a_certificate_that_other_nodes_would(self):
        tls = certificates.flags(self.files)
        for flag, why in (('--tls_name=db1', 'not for db1'),
                          (certificates.flags(certificates.make())[2], 'unknown CA'),
                          ('--tls_allowed_names=alice', 'none of the allowed names')):
            code, said = self.check(*tls, flag)
            self.assertEqual(code, 2, said)
            self.assertIn(why, said)

    def test_one_ca_for_both_ports_gets_a_warning_unless_names_are_listed(self):
        same = certificates.flags(self.files, prefix='client_tls')
        other = certificates.flags(certificates.make('node'), prefix='client_tls')
        for flags, warns in ((same, True), (other, False),
                             ((*same, '--tls_allowed_names=127.0.0.1'), False)):
            code, said = self.check(*certificates.flags(self.files), *flags)
            self.assertEqual((code, 'the same CA' in said), (0, warns), said)

    def test_only_the_allowed_names_use_the_raft_port(self):
        files = certificates.make('node=127.0.0.1', 'operator=alice', 'app=shop')
        node = nodes.three_nodes(self, *certificates.flags(files),
                                 '--tls_allowed_names=127.0.0.1, alice')[0]
        ctl.do(node, *certificates.flags(files, 'operator'), 'put', 'k', 'v')
        code, _, said = ctl.run(node.raft_port, *certificates.flags(files, 'app'), 'put', 'k', 'w')
        self.assertEqual(code, ctl.REFUSED)
        self.assertIn('none of the names that may use the raft port', said)
        self.assertEqual(node.call('GET', 'k'), 'v')

    def test_new_certificates_are_used_without_a_restart(self):
        cluster = nodes.three_nodes(self, *certificates.flags(self.files))
        leader = nodes.await_leader(cluster)
        newer = certificates.make('node=127.0.0.1', 'operator')
        certificates.replace(self.files, newer, 'node.key', 'node.crt', 'authority.crt')
        # ctl has a certificate of the new authority only, and connects anew.
        nodes.await_until('it is let in', lambda: ctl.run(
            leader.raft_port, *certificates.flags(newer, 'operator'), 'leader')[0] == ctl.DONE)
        # The connections between the nodes end with the old authority.
        ctl.do(leader, *certificates.flags(newer, 'operator'), 'put', 'k', 'v')

    def test_what_was_said_on_one_connection_is_worth_nothing_on_another(self):
        cluster = nodes.three_nodes(self, *certificates.flags(self.files))
        leader = nodes.await_leader(cluster)
        other = next(node for node in cluster if node is not leader)
        network, port = links.Network(self), nodes.free_ports()
        network.add(leader, port, leader.raft_port)
        said = network.link(leader).line_to(leader).copy = bytearray()
        tls = certificates.flags(self.files, 'operator')
        code, _, why = ctl.run(port, *tls, 'transfer', other.number)
        self.assertEqual(code, ctl.DONE, why)
        ctl.do(other, *tls, 'transfer', leader.number)
        term = leader.status()['vote']['term']
        with socket.create_connection(('127.0.0.1', leader.raft_port), timeout=20) as again:
            again.sendall(said)
            leader.await_said('refused a connection from 127.0.0.1: ')
        self.assertEqual(leader.status()['vote']['term'], term)


if __name__ == '__main__':
    unittest.main()
