"""The accounts keep their money through kills, moves, and a backup under load."""

import json
import random
import threading
import unittest

from testing.process import ctl, nodes, programs

NAMES = [f'account-{i}' for i in range(40)]
FIRST_BALANCE = 1_000_000


class AccountsTest(unittest.TestCase):

    def host(self, number, first_port=None, size=3):
        first = first_port or self.port
        cluster = ','.join(f'{i + 1}=127.0.0.1:{first + i}' for i in range(size))
        port = first + number - 1
        return programs.Member(self, 'tools/examples/accounts', number, port,
                               f'--troupe.cluster={cluster}', f'--troupe.address=127.0.0.1:{port}')

    def setUp(self):
        self.port = nodes.free_ports(6)
        self.hosts = [self.host(number).start() for number in (1, 2, 3)]
        for name in NAMES:
            self.assertEqual(self.hosts[0].ask(f'add {name} {FIRST_BALANCE}'), str(FIRST_BALANCE))
        self.expected = dict.fromkeys(NAMES, FIRST_BALANCE)
        self.errors = []
        self.stopping = threading.Event()
        self.payer = threading.Thread(target=self.pay_until_stopped)
        self.payer.start()
        self.addCleanup(self.stop_paying)

    def pay_until_stopped(self):
        host, rng = self.hosts[0], random.Random(1)
        while not self.stopping.is_set():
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

    def test_no_payment_fails_while_a_host_is_killed_and_replaced(self):
        first, second, third = self.hosts
        self.await_payments()
        second.kill()
        self.await_payments()
        second.start()
        ctl.do(first, 'health')
        third.kill()
        fourth = self.host(4).start()
        ctl.do(first, 'replace-host', '3', f'4=127.0.0.1:{fourth.raft_port}')
        self.await_payments()
        self.check_all_payments()
        groups = json.loads(ctl.do(fourth, '--json', 'groups'))['groups']
        self.assertEqual([g['voters'] for g in groups], [[1, 2, 4]] * 16)
        self.assertEqual(self.balances(fourth), self.expected)
        self.assertIn('cannot pay that', fourth.ask('pay nobody ann 1'))

    def test_a_backup_under_load_has_no_half_of_a_payment(self):
        self.await_payments()
        backup = f'{nodes.make_dir()}/backup'
        code, out, said = ctl.run(self.port, 'backup', backup, timeout=30)
        self.assertEqual((code, out), (ctl.DONE, f'{backup} has 16 of 16 groups\n'), said)
        self.check_all_payments()

        copy = self.host(1, self.port + 5, size=1)
        restore = ('restore', backup, f'{copy.directory}/data', f'1=127.0.0.1:{copy.raft_port}')
        self.assertEqual(ctl.run(0, *restore)[0], ctl.DONE)
        copy.start()
        for shard in range(16):
            nodes.await_until('the calls', lambda group=f'--group=entities-{shard}':
                              ctl.do(copy, group, 'calls') == 'no call waits\n', 60)
        self.assertEqual(sum(self.balances(copy).values()), len(NAMES) * FIRST_BALANCE)

    def test_a_backup_names_a_shard_that_no_host_has(self):
        self.stop_paying()
        ctl.do(self.hosts[0], 'remove-group', 'entities-7')
        code, _, said = ctl.run(self.port, 'backup', f'{nodes.make_dir()}/backup', timeout=30)
        self.assertEqual(code, ctl.DEGRADED)
        self.assertIn('the backup lacks entities-7', said)


if __name__ == '__main__':
    unittest.main()
