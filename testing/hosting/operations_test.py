"""Hosts of an embedding program, operated by their options, signals and pages alone."""

import json
import re
import signal
import socket
import unittest

from testing.hosting import depots
from testing.process import certificates, ctl, nodes

GROUPS = 6


class OperationsTest(unittest.TestCase):

    def test_hosts_restart_in_turn_by_sigterm_and_readyz_and_no_request_fails(self):
        hosts = depots.three_hosts(self, GROUPS)
        client = depots.Client(self, hosts[0], GROUPS).start()
        client.ask('load 5')
        client.await_progress(5 * GROUPS)
        for host in hosts:
            self.assertEqual(host.terminate(), 0)
            client.await_progress(5 * GROUPS)
            host.start().await_ready()
            self.assertEqual(host.metric('troupe_groups'), GROUPS)
        client.await_progress(5 * GROUPS)
        self.assertEqual(client.counts()[1], 0)
        self.assertEqual(client.end(), 0)
        self.assertEqual(ctl.do(hosts[0], 'check'),
                         f'{GROUPS} of {GROUPS} groups have equal states\n')
        self.assertGreater(sum(host.metric('depot_receipts_total') for host in hosts), 0)

    def test_a_host_without_a_quorum_is_healthy_but_not_ready(self):
        first, *others = depots.three_hosts(self, 2)
        for host in others:
            host.kill()
        nodes.await_until('the outage',
                          lambda: '2 of 2 groups cannot serve' in first.get('/readyz')[1], 60)
        self.assertEqual((first.get('/healthz')[0], first.metric('troupe_ready')), (200, 0))
        code, out, _ = ctl.run(first.raft_port, '--json', 'check', timeout=1)
        self.assertEqual((code, json.loads(out)['incomplete']), (ctl.DEGRADED, ['g0', 'g1']))
        others[0].start().await_ready()
        first.await_ready()

    def test_systemd_hears_of_the_start_the_life_and_the_stop_and_sighup_reloads(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind('')
            manager.settimeout(60)
            host = depots.Host(self, 1, nodes.free_ports(3))
            host.command[:0] = ['env', f'NOTIFY_SOCKET=@{manager.getsockname()[1:].decode()}',
                                'WATCHDOG_USEC=3000000']
            host.start()
            self.assertEqual([manager.recv(99), manager.recv(99)], [b'READY=1', b'WATCHDOG=1'])
            host.process.send_signal(signal.SIGHUP)
            nodes.await_until('the reload', lambda: host.metric('depot_reloads_total') == 1)
            self.assertEqual(host.terminate(), 0)
            nodes.await_until('the stop', lambda: manager.recv(99) == b'STOPPING=1')

    def test_a_command_that_kills_one_group_is_found_and_skipped(self):
        hosts = depots.three_hosts(self, 2, '--troupe.log-each-entry')
        client = depots.Client(self, hosts[0], 2, '--troupe.request-timeout=60s').start()
        self.assertEqual([client.ask(f'deposit g{n} g0') for n in (0, 1)], ['1', '1'])
        doomed = depots.Client(self, hosts[0], 2).start()
        doomed.tell('poison g1')

        def index_at(host):
            before, failed, _ = host.log().partition('<b>poison')
            return failed and re.findall(r'\[g1\].* entry (\d+)', before)[-1]
        index = nodes.await_until('the failure', lambda: max(map(index_at, hosts)), 60)
        doomed.kill()
        for host in hosts:
            self.assertEqual(host.terminate(), 0)
            host.command.append(f'--troupe.skip-entries=g1:{index}')
        for host in hosts:
            host.start()
        self.assertEqual([client.ask(f'deposit g{n} g0') for n in (0, 1)], ['2', '2'])
        for host in hosts:
            host.await_ready()

    def test_a_move_logs_no_warning_and_the_client_outlives_all_hosts_that_it_was_given(self):
        hosts = depots.three_hosts(self, 2)
        client = depots.Client(self, hosts[0], 2).start()
        client.ask('load 5')
        new = depots.Host(self, 4, hosts[0].raft_port).start()
        nodes.await_until('the new host', lambda: hosts[0].metric('troupe_host_up{host="4"}') == 1)
        client.await_progress(10)
        before = [len(host.log()) for host in (*hosts, new)]
        ctl.do(hosts[0], 'replace-host', '1', '4')
        for group in 'g0', 'g1':
            for number in '2', '3':
                ctl.do(new, 'remove-replica', group, number)
        client.await_progress(10)
        warnings = [line for host, seen in zip((*hosts, new), before)
                    for line in host.log()[seen:].splitlines()
                    if re.match(r'[WE].*\[g\d\]', line)]
        self.assertEqual(warnings, [])
        for host in hosts:
            self.assertEqual(host.terminate(), 0)
        client.await_progress(10)
        self.assertEqual(client.counts()[1], 0)

    @unittest.skipIf(nodes.ALLOWANCE > 1, 'sanitizers hold freed memory back')
    def test_connections_that_have_ended_leave_no_memory_behind(self):
        host = depots.Host(self, 1, nodes.free_ports(3)).start()
        nodes.await_until('a lone host', lambda: 'only 1 of 3 hosts' in host.get('/readyz')[1])

        def memory_after_connections():
            for _ in range(50):
                batch = [socket.create_connection(('127.0.0.1', host.raft_port))
                         for _ in range(100)]
                for connection in batch:
                    connection.shutdown(socket.SHUT_WR)
                for connection in batch:
                    with connection:
                        connection.recv(1)
            return host.metric('process_resident_memory_bytes')
        first = memory_after_connections()
        self.assertLess(memory_after_connections() - first, 2 << 20)

    def test_the_options_alone_choose_the_middleman_with_tls(self):
        tls = certificates.flags(certificates.make('node=127.0.0.1'))
        network = [f'--troupe.{flag[2:].replace("_", "-", 1)}' for flag in tls]
        network += ['--troupe.network=middleman-tls', '--middleman.app-identifiers=["shop"]']
        hosts = depots.three_hosts(self, 2, *network)
        client = depots.Client(self, hosts[0], 2, *network).start()
        self.assertEqual(client.ask('deposit g1 g0'), '1')
        self.assertGreater(
            hosts[0].metric('troupe_certificate_expiry_timestamp_seconds{flag="tls_cert"}'), 0)
        self.assertIn('2 of 2', ctl.do(hosts[0], '--network=middleman-tls', *tls, 'health'))

    def test_a_mistake_in_the_options_is_one_line_and_an_exit(self):
        with socket.create_server(('127.0.0.1', 0)) as taken:
            # The port may be free at the next start.
            for flag, said, code in (
                    (f'http-address=127.0.0.1:{taken.getsockname()[1]}', 'in use', 1),
                    ('skip-entries=7', 'GROUP:INDEX', 2), ('voter=false', 'not for a', 2),
                    ('stop-delay=5', 'with a unit', 2), ('stop-dealy=5s', 'stop-dealy', 2)):
                with self.subTest(flag):
                    host = depots.Host(self, 1, nodes.free_ports(3), f'--troupe.{flag}').start()
                    self.assertEqual(host.end(), code)
                    self.assertIn(said, host.log())


if __name__ == '__main__':
    unittest.main()
