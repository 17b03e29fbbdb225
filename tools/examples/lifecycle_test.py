"""What probes, signals and systemd see of hosts that wait, serve beside an outage, and stop."""

import itertools
import json
import os
import pathlib
import signal
import socket
import subprocess
import unittest

from testing.process import ctl, nodes, pages, programs, sharding

load_tests = sharding.load_tests


def parent_in(stat):
    try:
        return int(stat.read_text('utf-8', 'replace').rpartition(')')[2].split()[1])
    except OSError:
        return None


class Host(programs.Member):

    def __init__(self, test, port, *flags):
        self.http_port = nodes.free_ports()
        super().__init__(test, 'tools/examples/accounts', 1, port,
                         f'--troupe.address=127.0.0.1:{port}',
                         f'--troupe.http-address=127.0.0.1:{self.http_port}', *flags)

    def get(self, path):
        try:
            return pages.get(self.http_port, path)[1].strip()
        except OSError as error:
            return str(error)

    def await_readyz(self, words='ok'):
        def says():
            said = self.get('/readyz')
            return said == 'ok' if words == 'ok' else words in said
        nodes.await_until(f'/readyz says {words}', says, 120)
        return self

    def await_log(self, words):
        log = pathlib.Path(self.directory, 'log')
        nodes.await_until(words, lambda: words in log.read_text('utf-8'), 60)

    def runs(self):
        return self.process.poll() is None


class LifecycleTest(unittest.TestCase):

    def hosts(self, count, *flags):
        port = nodes.free_ports(count)
        join = ','.join(f'127.0.0.1:{port + i}' for i in range(count))
        return [Host(self, port + i, f'--troupe.join={join}', *flags) for i in range(count)]

    def cluster(self, count, *flags):
        hosts = self.hosts(count, f'--troupe.expect-hosts={count}', *flags)
        for host in hosts:
            host.start()
        return [host.await_readyz() for host in hosts]

    def test_a_host_that_waits_for_its_cluster_is_started_alive_and_can_be_stopped(self):
        host = self.hosts(3, '--troupe.expect-hosts=3')[0]
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind('')
            manager.settimeout(60)
            host.command[:0] = ['env', f'NOTIFY_SOCKET=@{manager.getsockname()[1:].decode()}',
                                'WATCHDOG_USEC=300000']
            host.start()
            self.assertRegex(manager.recv(2000), b'^READY=1\nSTATUS=.*1 of the 3 hosts')
            host.process.send_signal(signal.SIGHUP)
            for _ in range(3):
                nodes.await_until('a ping', lambda: manager.recv(2000) == b'WATCHDOG=1')
        host.process.terminate()
        self.assertEqual(host.process.wait(60), 0)

    def test_sigterm_ends_a_waiting_host_that_is_process_1(self):
        unshare = ['unshare', '--map-root-user', '--pid', '--kill-child']
        if subprocess.run([*unshare, 'true'], check=False).returncode != 0:
            self.skipTest('this machine allows no namespace of processes')
        host = self.hosts(3)[0]
        host.command[:0] = unshare
        host.start().await_readyz('no cluster yet')
        pid = host.process.pid
        child, = [stat.parent.name for stat in pathlib.Path('/proc').glob('[0-9]*/stat')
                  if parent_in(stat) == pid]
        os.kill(int(child), signal.SIGTERM)
        self.assertEqual(host.process.wait(60), 0)

    def test_hosts_stay_ready_beside_shards_without_a_quorum_and_a_lone_host_does_not(self):
        hosts = {json.loads(host.get('/status'))['id']: host for host in self.cluster(5)}
        voters = [set(group['voters'])
                  for group in json.loads(ctl.do(hosts[1], '--json', 'groups'))['groups']]
        lost = max(itertools.combinations(hosts, 2),
                   key=lambda pair: sum(set(pair) <= ids for ids in voters))
        witness = hosts[min(next(ids for ids in voters if set(lost) <= ids) - set(lost))]
        for number in lost:
            hosts.pop(number).kill()
        nodes.await_until('the outage',
                          lambda: 'unavailable' in json.loads(witness.get('/status'))['counts'], 60)
        witness.kill()
        witness.start().await_readyz()
        for host in hosts.values():
            host.await_readyz()
        self.assertIn('unavailable', json.loads(witness.get('/status'))['counts'])
        for host in hosts.values():
            if host is not witness:
                host.kill()
        witness.await_readyz('cannot serve here')

    def test_hosts_that_need_each_other_stop_in_turn_unless_all_stop(self):
        first, *others = self.cluster(3, '--troupe.stop-quorum-timeout=1h')
        for host in others:
            host.process.terminate()
        nodes.await_until('a stop', lambda: not all(host.runs() for host in others), 60)
        stopped, needed = sorted(others, key=Host.runs)
        needed.await_log('the stop waits')
        self.assertEqual(needed.get('/readyz'), 'the process is stopping')
        self.assertEqual([first.ask(f'add k{i} 1') for i in range(40)], ['1'] * 40)
        self.assertTrue(needed.runs())
        self.assertEqual(stopped.end(), 0)
        stopped.start()
        self.assertEqual(needed.process.wait(120), 0)
        for host in first, stopped.await_readyz():
            host.process.terminate()
        self.assertEqual([host.process.wait(60) for host in (first, stopped)], [0, 0])

    def test_a_stop_waits_for_the_quorum_only_until_its_timeout(self):
        first, second, _ = self.cluster(3, '--troupe.stop-quorum-timeout=1s')
        first.kill()
        second.process.terminate()
        self.assertEqual(second.process.wait(60), 0)
        second.await_log('stop-quorum-timeout is over')

    def test_a_host_serves_unready_during_its_stop_delay(self):
        host, = self.cluster(1, '--troupe.stop-delay=1h')
        host.process.terminate()
        host.await_readyz('the process is stopping')
        self.assertEqual([host.ask(f'add k{i} 1') for i in range(100)], ['1'] * 100)
        self.assertEqual(host.get('/healthz'), 'ok')

    def test_of_two_clusters_with_one_join_only_the_older_is_ready(self):
        older, younger = self.hosts(2)
        for host in older, younger:
            older.kill()
            host.start().await_readyz('ctl init')
            ctl.found(host)
            host.await_readyz()
        older.start().await_readyz()
        younger.await_readyz('leads to an older cluster')

    def test_a_host_that_would_found_a_cluster_alone_has_no_other_hosts(self):
        first, second = self.hosts(2)
        join, = (flag for flag in first.command if flag.startswith('--troupe.join'))
        lone = [flag for flag in first.command if flag != join]
        second.start()
        for flags in [], [f'--troupe.join=127.0.0.1:{first.raft_port}', '--troupe.expect-hosts=1']:
            first.command = lone + flags
            self.assertEqual(first.start().ask('add ann 0'), '0')
            second.await_readyz('stays alone')
            first.kill()
            second.await_readyz('do not answer any more')

        first.command = [*lone, join]
        self.assertEqual(first.start().ask('add ann 5'), '5')
        self.assertEqual(second.ask('get ann'), '5')
        second.await_readyz()
        first.kill()
        first.command = lone
        self.assertEqual(first.start().process.wait(60), 2)
        self.assertIn(f'`join` set to 127.0.0.1:{first.raft_port},127.0.0.1:{second.raft_port}',
                      first.end_of_log())

        port = nodes.free_ports()
        third = Host(self, port, f'--troupe.join=127.0.0.1:{second.raft_port}',
                     '--troupe.expect-hosts=1')
        self.assertEqual(third.start().process.wait(60), 2)
        self.assertIn('expect-hosts: 1 is for a host that stays alone', third.end_of_log())

    def test_a_drain_ends_at_a_restart_only_with_undrain_on_start(self):
        *others, last = self.cluster(4)
        ctl.do(others[0], 'drain', f'127.0.0.1:{last.raft_port}')
        last.kill()
        last.start().await_readyz('is drained')
        last.kill()
        last.command.append('--troupe.undrain-on-start')
        last.start().await_readyz()
        nodes.await_until('its replicas', lambda: json.loads(last.get('/status'))['groups'], 120)
        ctl.do(others[0], 'drain', f'127.0.0.1:{last.raft_port}')
        last.await_readyz('is drained')

    def test_a_host_that_was_drained_while_it_was_down_ends_that_with_undrain_on_start(self):
        *others, last = self.cluster(4)
        nodes.await_until('its replicas', lambda: json.loads(last.get('/status'))['groups'], 120)
        last.kill()
        ctl.do(others[0], 'drain', f'127.0.0.1:{last.raft_port}')
        last.command.append('--troupe.undrain-on-start')
        last.start()
        last.await_log('has ended its drain')
        last.await_readyz()


if __name__ == '__main__':
    unittest.main()
