"""Hosts on machines of their own, whose raft ports other machines can reach. If TROUPE_OLDER names
a directory with `wallets` of an earlier release, the cluster begins with that."""

import os
import secrets
import subprocess
import threading
import unittest

from testing.process import certificates, nodes, partitions, programs

NEWER = 'testing/bank/wallets'
INSECURE = '--troupe.insecure-raft-port'
FIRST = ([f'{os.environ["TROUPE_OLDER"]}/wallets'] if 'TROUPE_OLDER' in os.environ
         else [NEWER, INSECURE])
PAYERS = [f'payer-{i}' for i in range(8)]


def raft_address(number):
    return f'{partitions.address(number)}:7101'


def run_ctl(number, *words):
    return subprocess.run([nodes.CTL, f'--node={raft_address(number)}', '--timeout=30s', *words],
                          capture_output=True, text=True, timeout=300, check=False)


class Host(programs.Program):

    def __init__(self, test, number):
        super().__init__(test)
        self.number = number

    def run(self, program, *flags):
        self.command = [
            'ip', 'netns', 'exec', f'host{self.number}', program, *flags, *programs.NO_POLLING,
            f'--troupe.address={raft_address(self.number)}', '--troupe.listen=0.0.0.0:7101',
            f'--troupe.join={",".join(map(raft_address, (1, 2, 3)))}', '--troupe.expect-hosts=3',
            f'--troupe.data-dir={self.directory}/data', '--troupe.election-timeout=500ms',
            '--troupe.request-timeout=120s']
        return self.start()


class ClosedPortTest(unittest.TestCase):

    def setUp(self):
        self.addCleanup(partitions.Router(3).close)
        self.hosts = [Host(self, number) for number in (1, 2, 3)]
        self.rounds = 0

    def test_an_open_port_is_refused_before_anything_is_written(self):
        host = self.hosts[0].run(NEWER)
        self.assertEqual(host.process.wait(timeout=60), 2)
        self.assertRegex(host.end_of_log(), f'openssl rand.*--troupe.secret-file.*{INSECURE}')
        self.assertFalse(os.path.exists(f'{host.directory}/data'))
        for check in [], ['--check']:
            node = nodes.Node([f'--raft_address={raft_address(1)}', *check], 6371)
            node.wrapper = ('ip', 'netns', 'exec', 'host1')
            self.addCleanup(node.discard)
            self.assertEqual(node.launch().process.wait(timeout=60), 2)
            self.assertRegex(node.log(), 'openssl rand.*--secret_file.*--insecure_raft_port')
            self.assertEqual(os.listdir(node.directory), ['log'])

    def pay_during(self, work, at):
        """Each answer shows that no earlier payment has failed, is lost, or is repeated."""
        failures = []

        def try_work():
            try:
                work()
            except AssertionError as error:
                failures.append(error)
        working = threading.Thread(target=try_work, daemon=True)
        working.start()
        while working.is_alive():
            self.rounds += 1
            for payer in PAYERS:
                self.assertEqual(at.ask(f'pay {payer} shop'), str(-self.rounds))
        self.assertEqual(failures, [])

    def test_a_cluster_gets_a_secret_and_replaces_it_and_no_request_fails(self):
        old, new = secrets.token_hex(32), secrets.token_hex(32)
        files = {host: certificates.secret_file(old) for host in self.hosts}
        with_old, with_new = (f'--secret_file={certificates.secret_file(s)}' for s in (old, new))

        def await_ctl(host, code, *words):
            nodes.await_until(f'ctl {words}',
                              lambda: run_ctl(host.number, *words).returncode == code, 180)

        def restart(host, flags, ctl_flags):
            host.end()
            host.run(NEWER, f'--troupe.secret-file={files[host]}', *flags).ask('get shop')
            await_ctl(host, 0, *ctl_flags, 'health')

        def replace_secrets(host, lines, ctl_flag, code):
            certificates.put_secrets(files[host], *lines)
            await_ctl(host, code, ctl_flag, 'hosts')
            await_ctl(host, 0, with_new if code else with_old, 'health')

        for host in self.hosts:
            host.run(*FIRST)
        await_ctl(self.hosts[0], 0, 'health')
        for arguments in ([INSECURE], []), ([], [with_old]):
            for host in self.hosts:
                self.pay_during(lambda: restart(host, *arguments), self.hosts[host.number % 3])
        self.assertIn('Give this side the secret', run_ctl(1, 'hosts').stderr)
        for arguments in ((old, new), with_new, 0), ((new,), with_old, 1):
            for host in self.hosts:
                self.pay_during(lambda: replace_secrets(host, *arguments), host)
        paid = str(self.rounds * len(PAYERS))
        nodes.await_until(f'{paid} cents', lambda: self.hosts[0].ask('get shop') == paid, 60)
        # The check connects as the library's clients do.
        check = subprocess.run([NEWER, f'--troupe.check-against={raft_address(1)}',
                                f'--troupe.secret-file={files[self.hosts[0]]}'],
                               capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(check.returncode, 0, check.stdout + check.stderr)
        print(f'{paid} payments')


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
