"""Nodes and ctl over CAF's middleman: TLS, peers that are stopped or silent, and mistakes."""

import os
import re
import signal
import socket
import unittest

from testing.process import certificates, ctl, nodes, pages

PLAIN, TLS = '--network=middleman', '--network=middleman-tls'


def setUpModule():
    # CAF hands a TLS session from the thread that connects to its event loop. ThreadSanitizer takes
    # that for a race, and its stacks end inside OpenSSL, so third_party/caf_tsan.cc does not match.
    # Only the middleman's tests set the option: it also hides races in Troupe's memcpy and free.
    if 'TSAN_OPTIONS' in os.environ:
        os.environ['TSAN_OPTIONS'] += ':ignore_noninstrumented_modules=1'


class MiddlemanTest(unittest.TestCase):

    def test_with_tls_only_certificates_of_the_ca_get_in(self):
        files = certificates.make('node=127.0.0.1', 'operator')
        cluster = nodes.three_nodes(self, TLS, *certificates.flags(files))
        nodes.await_leader(cluster).kill()
        survivor = next(node for node in cluster if node.process.poll() is None)
        nodes.await_leader([node for node in cluster if node.process.poll() is None])
        self.assertEqual(survivor.call('SET', 'k', 'v'), 'OK')
        self.assertEqual(ctl.do(survivor, TLS, *certificates.flags(files, 'operator'), 'get', 'k'),
                         'v\n')
        stranger = certificates.flags(certificates.make('operator'), 'operator')
        for flags in [PLAIN], [TLS, *stranger]:
            self.assertEqual(ctl.run(survivor.raft_port, *flags, 'members', timeout=2)[0],
                             ctl.REFUSED)

    def test_with_tls_a_connection_that_ends_does_not_end_the_others(self):
        files = certificates.make('node=127.0.0.1', 'operator')
        cluster = nodes.three_nodes(self, TLS, *nodes.PATIENT, *certificates.flags(files))
        leader = nodes.await_leader(cluster)
        lost = sum(node.log().count('connection was lost') for node in cluster)
        for node in cluster * 10:
            ctl.do(node, TLS, *certificates.flags(files, 'operator'), 'leader')
            leader.call('SET', 'k', b'x' * 300_000)
        # One may be lost if its bytes come in the same round of the event loop.
        self.assertLess(sum(node.log().count('connection was lost') for node in cluster), lost + 10)

    def test_with_tls_nodes_survive_a_renewal_and_then_use_the_new_files(self):
        files, renewed = (certificates.make('node=127.0.0.1', 'operator') for _ in range(2))
        node = nodes.one_node(self)
        node.flags += [TLS, *certificates.flags(files)]
        port = pages.serve(node)
        node.start()
        certificates.replace(files, renewed, 'node.crt')
        node.await_said('the old certificate stays in use')
        ctl.do(node, TLS, *certificates.flags(files, 'operator'), 'members')
        certificates.replace(files, renewed, 'authority.crt', 'node.key')
        node.await_said("new certificates are in use on CAF's middleman")
        ctl.do(node, TLS, *certificates.flags(renewed, 'operator'), 'members')

        def expiry():
            metrics = pages.get(port, '/metrics')[1]
            return float(re.search(r'expiry_timestamp_seconds\{flag="tls_cert"} (.+)', metrics)[1])
        before = expiry()
        certificates.replace(files, certificates.make('node=127.0.0.1'),
                             'authority.crt', 'node.crt', 'node.key')
        nodes.await_until('the later expiry is shown', lambda: expiry() > before)

    def test_a_leader_exits_though_a_follower_leaves_bytes_unread(self):
        cluster = nodes.three_nodes(self, PLAIN, *nodes.PATIENT)
        leader = nodes.await_leader(cluster)
        next(node for node in cluster if node is not leader).signal(signal.SIGSTOP)
        for _ in range(12):
            leader.call('SET', 'k', b'x' * (8 << 20))
        self.assertEqual(leader.stop()[0], 0)

    def test_memory_stays_bounded_while_a_follower_reads_nothing_and_it_catches_up_later(self):
        cluster = nodes.three_nodes(self, PLAIN, *nodes.PATIENT, '--snapshot_after_bytes=32MiB')
        leader = nodes.await_leader(cluster)
        stopped = next(node for node in cluster if node is not leader)
        stopped.signal(signal.SIGSTOP)
        value = b'x' * (1 << 20)
        for _ in range(800):
            leader.call('SET', 'k', value)
        self.assertLess(leader.resident_bytes(), nodes.ALLOWANCE * (400 << 20))
        stopped.signal(signal.SIGCONT)
        last = leader.status()['applied_index']
        nodes.await_until('it catches up', lambda: stopped.status()['applied_index'] >= last, 90)

    def test_a_peer_that_accepts_and_says_nothing_does_not_delay_the_others(self):
        cluster = nodes.three_nodes(self, PLAIN)
        for node in cluster:
            node.kill()
        with socket.create_server(('127.0.0.1', cluster[0].raft_port), backlog=0):
            for node in cluster[1:]:
                node.start()
            self.assertEqual(cluster[1].call('SET', 'k', 'v'), 'OK')
            self.assertEqual(cluster[1].stop()[0], 0)

    def test_ctl_says_when_it_has_the_wrong_network(self):
        over_caf, own = nodes.one_node(self), nodes.one_node(self)
        over_caf.flags.append(PLAIN)
        for node, flags in (over_caf, ['--network=troupe']), (own, [PLAIN]):
            code, _, said = ctl.run(node.start().raft_port, *flags, 'members')
            self.assertEqual(code, ctl.REFUSED)
            self.assertRegex(said, 'middleman|network')


if __name__ == '__main__':
    unittest.main()
