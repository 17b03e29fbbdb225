"""Three hosts of entities, with pending timers and calls and a failing response, are restarted
one by one under load. If TROUPE_OLDER names a directory with `wallets` of an earlier release, they
begin with that."""

import json
import os
import pathlib
import threading
import unittest

from testing.process import ctl, nodes, programs

NEWER = 'testing/bank/wallets'
FIRST = f'{os.environ["TROUPE_OLDER"]}/wallets' if 'TROUPE_OLDER' in os.environ else NEWER
PAYERS = [f'payer-{i}' for i in range(8)]


class WalletsTest(unittest.TestCase):

    def setUp(self):
        self.port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{self.port + i}' for i in range(3))
        self.hosts = [programs.Member(self, FIRST, i + 1, self.port + i, '--troupe.manual-upgrade',
                                      f'--troupe.cluster={cluster}').start() for i in range(3)]
        for host in self.hosts:
            self.assertEqual(host.ask('get shop'), '0')
        self.rounds = 0

    def pay_during(self, host, work):
        """Each answer shows that no earlier payment is lost, and none is repeated."""
        working = threading.Thread(target=work)
        working.start()
        while working.is_alive():
            self.rounds += 1
            for payer in PAYERS:
                self.assertEqual(host.ask(f'pay {payer} shop'), str(-self.rounds))
            self.assertLessEqual(int(host.ask('pay saver shop 4000')), 0)

    def replace(self, host, program):
        def restart():
            host.end()
            host.command[0] = program
            host.start().ask('get shop')
            host.ask('get saver')
        self.pay_during(self.hosts[host.number % 3], restart)
        self.of_groups('snapshot', str(host.number))
        self.assertIn('5 of 5 groups have equal', self.succeed('check'))

    def succeed(self, *words):
        def attempt():
            code, out, said = ctl.run(self.port, *words, timeout=30)
            self.assertNotIn('different', out, said)
            return code == ctl.DONE and out
        return nodes.await_until(f'ctl {words}', attempt, 120)

    def of_groups(self, *words):
        return json.loads(self.succeed('--json', *words))['groups']

    def drop_the_failure(self):
        (group, failure), = [(name, one) for name, found in self.of_groups('failures').items()
                             for one in found['failures']]
        self.assertEqual((failure['kind'], failure['key']), ('response', 'gone'))
        self.assertEqual(len(self.of_groups('retry-failures')), 4)
        nodes.await_until('the error', lambda: 'no call is open' in self.succeed('failures'), 60)
        self.assertEqual(ctl.run(self.port, 'health')[0], ctl.DEGRADED)
        drop = f'--group={group}', 'drop-failure', str(failure['id'])
        self.assertEqual(ctl.run(self.port, *drop[1:])[0], ctl.USAGE)
        self.assertRegex(self.succeed(*drop), "^1 dropped: response .* 'gone'")
        self.assertIn('no failure has the id', ctl.run(self.port, *drop)[2])
        self.succeed('health')

    @unittest.skipIf('TROUPE_OLDER' in os.environ, 'it is no upgrade')
    def test_fail_calls_refuses_exactly_the_calls_that_their_target_has_not_handled(self):
        host = self.hosts[0]
        source, target = (json.loads(self.succeed('entity', 'wallet', key))['shard']
                          for key in ('ann', 'bob'))
        self.assertEqual(host.ask('flood ann bob'), '-10000')
        nodes.await_until('a payment', lambda: host.ask('get bob') != '0', 60)
        self.succeed(f'--group={source}', 'fail-calls', target)
        nodes.await_until('the responses',
                          lambda: not self.of_groups('calls')[source]['targets'], 60)
        paid = int(host.ask('get bob'))
        self.assertLess(paid, 10000)
        self.assertEqual(int(host.ask('get ann')), -paid)

    @unittest.skipUnless('TROUPE_OLDER' in os.environ, 'TROUPE_OLDER is not set')
    def test_two_of_three_hosts_serve_the_older_data(self):
        first, second, late = self.hosts
        for payer in PAYERS:
            self.assertEqual(first.ask(f'pay {payer} shop'), '-1')
        self.assertEqual(first.ask('pay saver shop 5000'), '0')
        for host in self.hosts:
            host.kill()
            host.command[0] = NEWER
        first.start()
        second.start()
        for payer in PAYERS:
            self.assertEqual(second.ask(f'pay {payer} shop'), '-2')
        paid = str(2 * len(PAYERS) + 1)
        nodes.await_until(f'{paid} cents', lambda: first.ask('get shop') == paid, 60)
        self.assertEqual(late.start().ask('get shop'), paid)
        self.assertIn('groups have equal', self.succeed('check'))

    def test_no_payment_is_lost_and_ctl_takes_all_shards_at_once(self):
        first = self.hosts[0]
        self.assertEqual(first.ask('quit gone elsewhere'), '-1')
        nodes.await_until('the planner', lambda: self.succeed('hosts').count('5 replicas') == 3, 90)
        for host in self.hosts:
            self.replace(host, NEWER)
        if FIRST != NEWER:
            self.replace(first, FIRST)
            self.replace(first, NEWER)
        self.pay_during(first, lambda: self.succeed('upgrade'))
        self.assertEqual({g['cluster_version'] for g in self.of_groups('upgrade').values()}, {7})
        self.assertEqual(len(self.of_groups('versions')), 5)
        self.drop_the_failure()
        if FIRST != NEWER:
            first.end()
            first.command[0] = FIRST
            log = pathlib.Path(first.start().directory, 'log')
            refusal = b'the data requires cluster version'
            nodes.await_until('the refusal', lambda: refusal in log.read_bytes(), 60)
            first.kill()
        self.replace(first, NEWER)
        paid = str(self.rounds * (len(PAYERS) + 1))
        nodes.await_until(f'{paid} cents', lambda: first.ask('get shop') == paid, 60)
        nodes.await_until('the calls', lambda: self.succeed('calls').count('no call waits') == 4)
        self.assertEqual([first.ask('get saver'), first.ask('get shop')], [str(-self.rounds), paid])
        print(f'{paid} payments')


if __name__ == '__main__':
    unittest.main()
