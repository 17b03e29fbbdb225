"""The accounts keep their money while hosts join, die and are drained, and in a backup."""

import json
import pathlib
import random
import signal
import subprocess
import threading
import time
import unittest
import urllib.request

from testing.process import certificates, ctl, links, nodes, programs, sharding

NAMES = [f'account-{i}' for i in range(40)]
FIRST_BALANCE = 1_000_000
GROUPS = 17  # with the system group
load_tests = sharding.load_tests


class AccountsTest(unittest.TestCase):

    def host(self, offset, *flags):
        port = self.port + offset
        return programs.Member(self, 'tools/examples/accounts', 1, port,
                               f'--troupe.address=127.0.0.1:{port}', '--troupe.replace-after=5s',
                               *flags)

    def join(self, offset, at=0):
        host = self.host(offset, f'--troupe.join=127.0.0.1:{self.port + at}').start()
        self.assertEqual(host.ask('get nobody'), '0')
        return host

    def placement(self):
        return json.loads(ctl.do(self.hosts[0], '--json', 'hosts'))

    def await_rest(self, replicas):
        """`replicas` has the least number for each host that the planner lists."""
        def rests():
            now = self.placement()
            counts = {host['id']: host['replicas'] for host in now['hosts']}
            return (not (now['running'] or now['waiting'] or now['stuck']) and
                    counts.keys() == replicas.keys() and sum(counts.values()) == 3 * GROUPS and
                    all(counts[host] >= least for host, least in replicas.items()))
        try:
            nodes.await_until(f'the replicas {replicas}', rests, 240)
        except AssertionError as error:
            raise AssertionError(f'{error}\n{self.describe_hosts()}') from None

    def describe_hosts(self):
        return '\n'.join(f'-- port {host.raft_port}, exit code {host.process.poll()}\n' +
                         ''.join(ctl.run(host.raft_port, 'health')[1:]) +
                         ''.join(ctl.run(host.raft_port, 'hosts')[1:]) + host.end_of_log()
                         for host in self.hosts)

    def signal_hosts(self, number):
        for host in self.hosts:
            host.process.send_signal(number)

    def await_stranger(self):
        logs = [pathlib.Path(host.directory, 'log') for host in self.hosts]
        nodes.await_until('the warning', lambda: any(
            'host 1 belongs to another cluster' in log.read_text() for log in logs), 60)

    def setUp(self):
        self.port = nodes.free_ports(7)
        self.hosts = [ctl.found(self.host(0, f'--troupe.join=127.0.0.1:{self.port}').start())]
        for name in NAMES:
            self.assertEqual(self.hosts[0].ask(f'add {name} {FIRST_BALANCE}'), str(FIRST_BALANCE))
        self.expected = dict.fromkeys(NAMES, FIRST_BALANCE)
        self.errors = []
        self.seconds_between_payments = 0.2  # without a pause, they would take a whole core
        self.stopping = threading.Event()
        self.payer = threading.Thread(target=self.pay_until_stopped)
        self.payer.start()
        self.addCleanup(self.stop_paying)
        self.hosts += [self.join(1), self.join(2)]
        self.await_rest(dict.fromkeys((1, 2, 3), GROUPS))

    def tearDown(self):
        # The cleanups kill the hosts, after which the last payments would wait for their timeout.
        self.stop_paying()

    def pay_until_stopped(self):
        host, rng = self.hosts[0], random.Random(1)
        while not self.stopping.wait(self.seconds_between_payments):
            before = len(host.lines)
            for _ in range(20):
                payer, payee = rng.choice(NAMES), rng.choice(NAMES)
                cents = rng.randrange(1, 10)
                host.tell(f'pay {payer} {payee} {cents}')
                self.expected[payer] -= cents
                self.expected[payee] += cents
            nodes.await_until('the answers', lambda end=before + 20: len(host.lines) >= end, 120)
            self.errors += [line for line in host.lines[before:] if not line.isdigit()]

    def stop_paying(self):
        self.stopping.set()
        self.payer.join()

    def await_payments(self, count=100):
        end = len(self.hosts[0].lines) + count
        nodes.await_until('more payments', lambda: len(self.hosts[0].lines) >= end, 120)

    @staticmethod
    def balances(host):
        return {name: int(host.ask(f'get {name}')) for name in NAMES}

    def check_all_payments(self):
        self.stop_paying()
        self.assertEqual(self.errors, [])
        nodes.await_until('the money', lambda: self.balances(self.hosts[0]) == self.expected, 120)

    def test_no_payment_fails_while_three_hosts_become_five_one_dies_and_one_is_drained(self):
        self.hosts += [self.join(3), self.join(4)]
        self.await_rest(dict.fromkeys(range(1, 6), 10))
        self.hosts[1].kill()
        self.await_rest(dict.fromkeys((1, 3, 4, 5), 12))
        code, _, said = ctl.run(self.port, 'drain', '3', timeout=30)
        self.assertEqual(code, ctl.DONE, said)
        self.await_payments()
        self.check_all_payments()
        groups = json.loads(ctl.do(self.hosts[3], '--json', 'groups'))['groups']
        self.assertEqual([g['voters'] for g in groups], [[1, 4, 5]] * GROUPS)
        self.assertIn('drained, 0 replicas', ctl.do(self.hosts[2], 'hosts'))
        self.assertEqual(self.balances(self.hosts[2]), self.expected)
        self.assertIn('host 99 is not known', ctl.run(self.port, 'undrain', '99')[2])
        self.hosts[4].tell('add ann 99999999999')
        self.assertIn('cannot pay that', self.hosts[4].ask('pay nobody ann 1'))

    def test_a_host_keeps_its_id_with_its_data_and_gets_a_new_one_without(self):
        self.hosts[1].kill()
        self.assertEqual(self.hosts[1].start().ask('get nobody'), '0')
        self.assertEqual(json.loads(ctl.do(self.hosts[1], '--json', 'groups'))['id'], 2)
        self.hosts[2].kill()
        self.join(2)
        self.await_rest(dict.fromkeys((1, 2, 4), GROUPS))
        self.check_all_payments()

    def lose_first_disk(self):
        """Returns the first host after a start without `join`, stopped and with it."""
        self.check_all_payments()
        self.hosts.pop(0).kill()
        empty = self.host(0).start()
        log = pathlib.Path(empty.directory, 'log')
        nodes.await_until('the warning', lambda: 'No option names it' in log.read_text('utf-8'), 60)
        self.assertEqual(ctl.do(empty, 'groups'), '')
        empty.kill()
        empty.command.append(f'--troupe.join=127.0.0.1:{self.port + 1}')
        return empty

    def test_the_first_host_returns_empty_without_join_and_founds_no_second_cluster(self):
        self.hosts += [self.join(3)]
        self.await_rest(dict.fromkeys((1, 2, 3, 4), 12))
        first = self.lose_first_disk().start()
        self.assertEqual(self.balances(first), self.expected)
        nodes.await_until('health', lambda: ctl.run(self.port, 'health')[0] == ctl.DONE, 240)

    def test_a_host_with_an_id_but_no_groups_joins_as_a_new_one_after_it_was_replaced(self):
        self.hosts += [self.join(3)]
        self.await_rest(dict.fromkeys((1, 2, 3, 4), 12))
        first = self.lose_first_disk()
        self.await_rest(dict.fromkeys((2, 3, 4), GROUPS))
        self.assertEqual(self.balances(first.start()), self.expected)
        self.await_rest(dict.fromkeys((2, 3, 4, 5), 12))
        first.kill()
        self.assertEqual(self.balances(first.start()), self.expected)
        self.assertEqual(json.loads(ctl.do(first, '--json', 'groups'))['id'], 5)

    def test_a_second_cluster_at_the_address_of_a_host_gets_no_request_and_is_replaced(self):
        self.hosts += [self.join(3)]
        self.await_rest(dict.fromkeys((1, 2, 3, 4), 12))
        self.check_all_payments()
        first = self.hosts.pop(0)
        self.signal_hosts(signal.SIGSTOP)
        first.kill()
        stranger = self.host(0).start()
        self.assertEqual(stranger.ask('add account-0 1'), '1')
        self.signal_hosts(signal.SIGCONT)
        for host in self.hosts:
            self.assertEqual(self.balances(host), self.expected)
        self.await_rest(dict.fromkeys((2, 3, 4), GROUPS))
        self.await_stranger()

    def test_a_recovered_host_stays_apart_from_its_old_cluster(self):
        self.check_all_payments()
        alone = self.hosts.pop(0)
        self.signal_hosts(signal.SIGSTOP)  # so that they do not notice the loss
        alone.kill()
        self.assertEqual(ctl.run(0, 'recover', f'{alone.directory}/data', '--yes')[0], ctl.DONE)
        alone.command.remove(f'--troupe.join=127.0.0.1:{self.port}')
        alone.command.append(f'--troupe.cluster=1=127.0.0.1:{self.port}')
        self.assertEqual(alone.start().ask('add nobody 1'), '1')
        self.signal_hosts(signal.SIGCONT)
        self.assertEqual([host.ask('get nobody') for host in self.hosts], ['0', '0'])
        self.await_stranger()
        self.assertEqual([host.ask('add nobody 2') for host in self.hosts], ['2', '4'])
        code, _, said = ctl.run(self.port + 1, 'remove-group', 'entities-3', '--yes', timeout=5)
        self.assertIn('belongs to another cluster', said, code)
        self.assertEqual(alone.ask('get nobody'), '1')
        self.assertIn('entities-3', ctl.do(alone, 'groups'))

    def test_a_host_that_has_joined_is_recovered_alone_and_grows_a_new_cluster(self):
        self.stop_paying()
        survivor = self.hosts[1]
        for host in self.hosts:
            host.kill()
        code, _, said = ctl.run(0, 'recover', f'{survivor.directory}/data', '--yes')
        self.assertEqual(code, ctl.DONE, said)
        self.hosts = [survivor.start()]
        self.assertEqual(survivor.ask('get nobody'), '0')
        self.hosts += [self.join(3, at=1), self.join(4, at=1)]
        self.await_rest(dict.fromkeys((2, 3, 4), GROUPS))

    def test_a_backup_under_load_has_no_half_of_a_payment(self):
        self.seconds_between_payments = 0
        self.await_payments()
        backup = f'{nodes.make_dir()}/backup'
        code, out, said = ctl.run(self.port, 'backup', backup, timeout=30)
        self.assertEqual((code, out), (ctl.DONE, f'{backup} has 16 of 16 groups\n'), said)
        self.check_all_payments()

        groups = f'{self.hosts[0].directory}/data/groups'
        for shard, host, why in (4, 2, 'of host 1, not of host 2'), (3, 1, 'another shard'):
            self.assertIn(why, ctl.run(0, 'restore', f'{backup}/entities-4.backup',
                                       f'{groups}/entities-{shard}', f'{host}=a:1')[2])

        copy = self.host(5)
        restore = ('restore', backup, f'{copy.directory}/data', f'1=127.0.0.1:{copy.raft_port}')
        self.assertEqual(ctl.run(0, *restore)[0], ctl.DONE)
        copy.start()
        for shard in range(16):
            nodes.await_until('the calls', lambda group=f'--group=entities-{shard}':
                              ctl.do(copy, group, 'calls') == 'no call waits\n', 60)
        self.assertEqual(sum(self.balances(copy).values()), len(NAMES) * FIRST_BALANCE)

    def stopped_backup(self):
        """Returns ctl, stopped before its last shard; None if it was too quick."""
        folder = pathlib.Path(nodes.make_dir(), 'backup')
        backup = self.enterContext(subprocess.Popen(
            [nodes.CTL, f'--node=127.0.0.1:{self.port}', '--timeout=60s', 'backup', folder],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(backup.kill)
        self.assertIn('saving', backup.stdout.readline())
        backup.send_signal(signal.SIGSTOP)
        return None if (folder / 'entities-15.backup').exists() else backup

    def test_a_backup_whose_pause_runs_out_has_no_shard(self):
        backup = nodes.await_until('a backup', self.stopped_backup, 120)
        self.await_payments()
        self.check_all_payments()
        backup.send_signal(signal.SIGCONT)
        self.assertIn('has 0 of 16 groups', backup.stdout.read())
        self.assertEqual(backup.wait(), ctl.DEGRADED)

    def test_a_host_joins_over_tls(self):
        self.stop_paying()
        files = certificates.make('node=127.0.0.1', 'operator')
        flags = [f'--troupe.join=127.0.0.1:{self.port + 5}', *certificates.library_flags(files)]
        first = ctl.found(self.host(5, *flags).start(), *certificates.flags(files, 'operator'))
        self.assertEqual(first.ask('add ann 5'), '5')
        second = self.host(6, *flags).start()
        self.assertEqual(second.ask('get ann'), '5')

    def test_a_wish_is_carried_out_in_a_pause_and_a_backup_follows_the_shard(self):
        ctl.do(self.hosts[0], 'pause-moves')
        self.hosts += [self.join(3)]
        ctl.do(self.hosts[0], 'move-replica', 'entities-0', '1', f'127.0.0.1:{self.port + 3}')
        groups = json.loads(ctl.do(self.hosts[0], '--json', 'groups'))['groups']
        leader = next(g['leader_id'] for g in groups if g['name'] == 'entities-15') or 1
        backup = nodes.await_until('a backup', self.stopped_backup, 120)
        ctl.do(self.hosts[0], 'move-replica', 'entities-15', str(leader), '4')
        backup.send_signal(signal.SIGCONT)
        said = backup.stdout.read()
        self.assertTrue('has 16 of 16 groups' in said or 'a pause ran out' in said, said)
        nodes.await_until('the pins', lambda: self.placement()['pinned'] == 2, 60)
        ctl.do(self.hosts[0], 'unpin', 'entities-0')
        nodes.await_until('one pin', lambda: self.placement()['pinned'] == 1, 60)
        self.check_all_payments()

    def test_a_removed_shard_is_missed_until_an_operator_creates_it(self):
        self.stop_paying()
        self.assertEqual(ctl.run(self.port, 'remove-group', 'entities-7')[0], ctl.REFUSED)
        ctl.do(self.hosts[0], 'remove-group', 'entities-7', '--yes')
        self.hosts[1].kill()
        self.assertEqual(self.hosts[1].start().ask('get nobody'), '0')
        self.assertIn('entities-7', ctl.run(self.port, 'health', timeout=1)[1])
        nodes.await_until('the planner', lambda: 'has a replica: entities-7'
                          in ctl.do(self.hosts[0], 'hosts'), 60)
        code, _, said = ctl.run(self.port, 'backup', f'{nodes.make_dir()}/backup', timeout=30)
        self.assertEqual(code, ctl.DEGRADED)
        self.assertIn('the backup lacks entities-7', said)
        ctl.do(self.hosts[0], 'create-group', 'entities-7', 'troupe::entities<16>', '2')
        self.await_rest(dict.fromkeys((1, 2, 3), GROUPS))

    def test_http_the_console_and_ctl_have_the_same_accounts(self):
        address = f'127.0.0.1:{nodes.free_ports()}'
        host = self.host(3, f'--troupe.api-address={address}',
                         f'--troupe.join=127.0.0.1:{self.port}').start()
        self.assertEqual(host.ask('get ann'), '0')
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f'http://{address}/account/ann/add', b'{"cents": 5}') as response:
            self.assertEqual(response.read(), b'5')
        self.assertEqual(host.ask('get ann'), '5')
        for key, state in (('ann', {'cents': 5}), ('bob', None)):
            self.assertEqual(json.loads(ctl.do(host, 'entity', 'account', key))['state'], state)
        self.assertIn('types: account', ctl.run(self.port, 'entity', 'cart', 'ann', timeout=30)[2])


class CtlTest(unittest.TestCase):

    def test_keys_are_exact_and_harmless_and_a_write_without_effect_is_a_refusal(self):
        port = nodes.free_ports()
        host = programs.Member(self, 'tools/examples/accounts', 1, port,
                               f'--troupe.address=127.0.0.1:{port}').start()
        key = 'ann\x1b\x7f\x9b\u202e'
        self.assertEqual(host.ask(f'add {key} 5'), '5')
        for words in (['entities', 'list'], ['entities', 'export', '-'],
                      ['entity', 'account', key]):
            out = ctl.do(host, *words)
            self.assertEqual(json.loads(out)['key'], key)
            self.assertIn(r'ann\u001b\u007f\u009b\u202e', out)
        for words, code in ((['fail-task', 'none'], ctl.REFUSED),
                            (['--group=entities-0', 'fail-calls', 'none'], ctl.REFUSED),
                            (['remove-group', 'none'], ctl.REFUSED),
                            (['drain', '9'], ctl.USAGE), (['undrain', '9'], ctl.USAGE)):
            got, _, said = ctl.run(port, *words, timeout=30)
            self.assertEqual(got, code, (words, said))


class LongLinkTest(unittest.TestCase):

    def slow_backup(self):
        """Returns ctl, which has begun to save the shards, and its link to the host."""
        port, network = nodes.free_ports(2), links.Network(self)
        host = programs.Member(self, 'tools/examples/accounts', 1, port,
                               f'--troupe.address=127.0.0.1:{port}',
                               f'--troupe.listen=127.0.0.1:{port + 1}')
        network.add(host, port, port + 1)
        self.assertEqual(host.start().ask('add ann 5'), '5')
        network.link(host).change(delay=0.15)
        backup = self.enterContext(subprocess.Popen(
            [nodes.CTL, f'--node=127.0.0.1:{port}', '--timeout=60s', 'backup',
             f'{nodes.make_dir()}/backup'],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(backup.kill)
        self.assertIn('saving', backup.stdout.readline())
        return backup, network.link(host)

    def test_the_pause_of_a_backup_follows_the_time_that_its_renewals_take(self):
        backup, link = self.slow_backup()
        # One round of renewals now takes longer than the shortest pause of 10 s.
        link.change(delay=0.4)
        time.sleep(11)
        link.change(delay=0)
        self.assertIn('has 16 of 16 groups', backup.stdout.read())

    def test_a_backup_saves_a_shard_again_after_a_lost_connection(self):
        backup, link = self.slow_backup()
        time.sleep(0.6)  # a shard takes several round trips
        link.close()
        link.change(delay=0)
        self.assertIn('has 16 of 16 groups', backup.stdout.read())


if __name__ == '__main__':
    unittest.main()
