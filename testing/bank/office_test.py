"""Three hosts with timers, calls and outputs: a faulty release, a missing target, and an upgrade
from the `office` in the directory TROUPE_OLDER."""

import json
import os
import pathlib
import subprocess
import unittest

from testing.process import ctl, links, nodes, programs

OFFICE = 'testing/bank/office'
OLDER = os.environ.get('TROUPE_OLDER', '')
FIRED, HANDLED, ANSWERED, FAILED = range(4)
FAULTY = 'OFFICE_FAULTY=1'
LACKS_TIMER = 'office::due: it has no such handler'


class OfficeTest(unittest.TestCase):

    def start(self, program=OFFICE):
        self.outputs = pathlib.Path(nodes.make_dir(), 'outputs')
        port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        self.hosts = [programs.Member(self, program, i + 1, port + i, f'--troupe.cluster={cluster}')
                      for i in range(3)]
        self.flags = {host: host.command[1:] for host in self.hosts}
        for host in self.hosts:
            self.run_on(host, program)
        self.first = self.hosts[0]
        self.assertEqual(self.first.ask('create east'), '0')

    def run_on(self, host, *program):
        host.kill()
        host.command = ['env', f'OFFICE_OUTPUTS={self.outputs}', *program, *self.flags[host]]
        host.start()

    def await_count(self, group, what, wanted):
        nodes.await_until(f'count {what} of {group} is {wanted}',
                          lambda: self.first.ask(f'count {group} {what}') == str(wanted), 90)

    def await_health(self, text):
        nodes.await_until(text, lambda: text in ctl.run(self.first.raft_port, 'health')[1], 60)

    def check(self, against, *variables):
        done = subprocess.run(['env', *variables, OFFICE, f'--troupe.check-against={against}',
                               '--troupe.request-timeout=20s'],
                              capture_output=True, text=True, check=False)
        return done.returncode, done.stdout.strip()

    def test_a_faulty_release_is_found_before_it_is_deployed_and_harms_only_its_host_after(self):
        self.start()
        self.assertEqual(self.first.ask('order east east 3600000'), '0')
        backup = nodes.make_dir() + '/backup'
        ctl.do(self.first, 'backup', backup)
        for against in f'127.0.0.1:{self.first.raft_port}', backup:
            self.assertEqual(self.check(against),
                             (0, 'this program can run on the data of 1 group'))
            code, why = self.check(against, FAULTY)
            self.assertEqual(code, 1)
            self.assertRegex(why, f'^refused: group east: .*{LACKS_TIMER}. If `office::due` was')
        self.assertEqual(self.check(backup + '.missing')[0], 2)
        self.assertEqual(self.check(backup + '/east.backup')[0], 2)

        self.run_on(self.hosts[2], FAULTY, OFFICE)
        self.await_health(LACKS_TIMER)
        self.assertEqual(self.first.ask('order east east 3600000'), '0')
        self.run_on(self.hosts[2], OFFICE)
        self.await_health('healthy')

    def test_a_release_is_checked_over_a_slow_link(self):
        port, network = nodes.free_ports(2), links.Network(self)
        host = programs.Member(self, OFFICE, 1, port, f'--troupe.cluster=1=127.0.0.1:{port}',
                               f'--troupe.listen=127.0.0.1:{port + 1}')
        network.add(host, port, port + 1)
        self.assertEqual(host.start().ask('create east'), '0')
        self.assertEqual(host.ask(f'order east {"w" * 120_000} 3600000'), '0')
        network.link(host).change(rate=20_000)
        self.assertEqual(self.check(f'127.0.0.1:{port}'),
                         (0, 'this program can run on the data of 1 group'))

    def test_an_operator_lists_and_fails_the_calls_to_a_missing_group(self):
        self.start()
        self.outputs.touch()
        for _ in range(3):
            self.first.ask('order east west 1')
        self.await_health('calls to west are not delivered')
        [waiting] = json.loads(ctl.do(self.first, '--group=east', '--json', 'calls'))['targets']
        self.assertEqual((waiting['target'], waiting['calls']), ('west', 3))
        self.assertEqual(ctl.do(self.first, '--group=east', 'fail-calls', 'west'),
                         '3 calls have failed\n')
        self.await_count('east', FAILED, 3)
        self.await_health('healthy')
        self.assertEqual(ctl.do(self.first, '--group=east', 'calls'), 'no call waits\n')

        self.first.ask('create west')
        self.first.ask('order east west 1')
        self.await_count('east', ANSWERED, 1)
        self.assertEqual(self.first.ask(f'count west {HANDLED}'), '1')

    @unittest.skipUnless(OLDER, 'TROUPE_OLDER is not set')
    def test_hosts_with_pending_timers_calls_and_outputs_are_upgraded_one_by_one(self):
        self.start(f'{OLDER}/office')
        for delay_ms in [1, 20_000] * 10:
            self.assertEqual(self.first.ask(f'order east west {delay_ms}'), '0')
        self.await_count('east', FIRED, 10)
        ctl.do(self.first, '--group=east', 'snapshot', '2')
        self.assertEqual(self.check(f'127.0.0.1:{self.first.raft_port}')[0], 0)
        self.assertEqual(self.check(f'127.0.0.1:{self.first.raft_port}', FAULTY)[0], 1)
        steps = [(self.first, OFFICE), (self.first, f'{OLDER}/office')]
        for host, program in steps + [(host, OFFICE) for host in self.hosts]:
            self.run_on(host, program)
            self.assertEqual(host.ask('order east west 1'), '0')
            ctl.do(host, '--group=east', 'snapshot', str(host.number))
            self.assertIn('equal at entry', ctl.do(host, '--group=east', 'check'))
        self.outputs.touch()
        self.first.ask('create west')
        self.await_count('east', ANSWERED, 25)
        self.assertEqual(self.first.ask(f'count west {HANDLED}'), '25')
        self.await_health('healthy')
        self.assertEqual({int(n) for n in self.outputs.read_text().split()}, set(range(1, 26)))

    @unittest.skipUnless(OLDER, 'TROUPE_OLDER is not set')
    def test_two_of_three_hosts_serve_the_older_data(self):
        self.start(f'{OLDER}/office')
        self.first.ask('create west')
        for delay_ms in 1, 5000:
            self.assertEqual(self.first.ask(f'order east west {delay_ms}'), '0')
        self.await_count('east', FIRED, 1)
        for host in self.hosts:
            host.kill()
        self.outputs.touch()
        for host in self.hosts[:2]:
            self.run_on(host, OFFICE)
        self.assertEqual(self.first.ask('order east west 1'), '0')
        self.await_count('east', ANSWERED, 3)
        self.run_on(self.hosts[2], OFFICE)
        self.assertEqual(self.hosts[2].ask(f'count west {HANDLED}'), '3')
        self.await_health('healthy')
        self.assertIn('equal at entry', ctl.do(self.first, '--group=east', 'check'))

    def test_hosts_opt_in_to_manage_themselves_one_by_one_and_out_again(self):
        before = f'{OLDER}/office' if OLDER else OFFICE
        self.start(before)
        self.outputs.touch()
        for host in self.hosts:
            self.run_on(host, OFFICE, '--troupe.manage-hosts')
            self.assertEqual(host.ask('order east east 1'), '0')
        nodes.await_until('the planner',
                          lambda: ctl.do(self.first, 'hosts').count('up, 2 replicas') == 3, 60)
        ctl.do(self.first, 'pause-moves')
        for host in self.hosts:
            self.run_on(host, OFFICE)
            self.assertEqual(host.ask('order east east 1'), '0')
        ctl.do(self.first, 'remove-group', 'troupe.hosts')
        self.await_count('east', ANSWERED, 6)
        self.await_health('healthy')


if __name__ == '__main__':
    unittest.main()
