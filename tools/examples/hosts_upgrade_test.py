"""Three hosts with 100 groups are upgraded one by one under load, and lose nothing. TROUPE_OLDER
names a directory with an older `hundred_shards` and `ctl`."""

import json
import os
import subprocess
import threading
import unittest

from testing.process import ctl, nodes, programs

OLDER = os.environ.get('TROUPE_OLDER', '')
NEWER = 'tools/examples/hundred_shards'
LETTERS = 'abcdefghijklmnopqrstuvwxyz'
KEYS = list({(31 * ord(a) + ord(b)) % 100: a + b for a in LETTERS for b in LETTERS}.values())


class HostsUpgradeTest(unittest.TestCase):

    def setUp(self):
        self.assertTrue(os.access(f'{OLDER}/hundred_shards', os.X_OK), 'see README.md')
        self.assertEqual(len(KEYS), 100)
        self.port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{self.port + i}' for i in range(3))
        self.hosts = [programs.Member(self, f'{OLDER}/hundred_shards', i + 1, self.port + i,
                                      f'--troupe.cluster={cluster}').start() for i in range(3)]
        for host in self.hosts:
            self.assertEqual(host.ask('get aa'), '0')
        self.rounds = 0

    def write_to_each_group(self, host):
        """Each answer shows that no earlier write is lost, and none is repeated."""
        before = len(host.lines)
        host.tell('\n'.join(f'add {key} 1' for key in KEYS))
        nodes.await_until('the answers', lambda: len(host.lines) == before + len(KEYS), 120)
        self.rounds += 1
        self.assertEqual(host.lines[before:], [str(self.rounds)] * len(KEYS))

    def replace(self, host, program):
        def restart():
            host.end()
            host.command[0] = program
            host.start().ask('get aa')
        restarting = threading.Thread(target=restart)
        restarting.start()
        while restarting.is_alive():
            self.write_to_each_group(self.hosts[host.number % 3])
        self.write_to_each_group(host)
        ctl.do(host, 'health')

    def administer(self, name):
        """With both versions of ctl."""
        for program in f'{OLDER}/ctl', nodes.CTL:
            for words in (('create-group', name, 'shard', '1'), ('add-replica', name, '3'),
                          ('move-replica', name, '1', '2'), ('remove-group', name)):
                subprocess.run([program, f'--node=127.0.0.1:{self.port}', '--timeout=60s', *words],
                               check=True, capture_output=True)

    def test_hosts_are_upgraded_one_by_one_and_one_is_rolled_back_on_the_way(self):
        first = self.hosts[0]
        steps = [(first, NEWER), (first, f'{OLDER}/hundred_shards')]
        for host, program in steps + [(host, NEWER) for host in self.hosts]:
            self.replace(host, program)
            self.administer('extra')
        first.kill()
        ctl.do(self.hosts[1], 'create-group', 'late', 'shard', '1', '2', '3')
        self.write_to_each_group(self.hosts[2])
        self.assertEqual(len(json.loads(ctl.do(self.hosts[2], '--json', 'groups'))['groups']), 101)
        print(f'{self.rounds * len(KEYS)} writes')


if __name__ == '__main__':
    unittest.main()
