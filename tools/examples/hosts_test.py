"""What operators do with whole hosts of the sharded store, and what happens to them."""

import json
import os
import pathlib
import resource
import shutil
import socket
import unittest

from testing.process import ctl, nodes, programs

SHARDS = 16


class HostsTest(unittest.TestCase):

    def host(self, number, port=None, cluster=None, data=None):
        """`cluster` is the first of three ports, and `data` is copied."""
        port = port or self.port + number - 1
        listed = ','.join(f'{i + 1}=127.0.0.1:{(cluster or self.port) + i}' for i in range(3))
        host = programs.Member(self, 'tools/examples/shards', number, port,
                               f'--troupe.cluster={listed}', f'--troupe.address=127.0.0.1:{port}')
        if data:
            shutil.copytree(data, self.data(host))
        return host

    def setUp(self):
        self.port = nodes.free_ports(8)
        self.hosts = [self.host(number).start() for number in (1, 2, 3)]
        self.assertEqual([host.ask('add a 1') for host in self.hosts], ['1', '2', '3'])
        self.await_health(self.hosts[0])

    @staticmethod
    def data(host):
        return f'{host.directory}/data'

    @staticmethod
    def groups(host):
        return {g['name']: g for g in json.loads(ctl.do(host, '--json', 'groups'))['groups']}

    def await_health(self, host, hosts=3):
        self.assertEqual(ctl.do(host, 'health'), f'healthy: {SHARDS} of {SHARDS} groups take '
                         f'writes, {hosts} of {hosts} hosts answer\n')

    def await_voters(self, host, *voters):
        def agree():
            return [g['voters'] for g in self.groups(host).values()] == [list(voters)] * SHARDS
        nodes.await_until(f'the voters {voters}', agree, 60)

    def await_address(self, asked, host):
        def known(shard):
            members = json.loads(ctl.do(asked, f'--group=shard-{shard}', '--json', 'members'))
            return members['addresses'][str(host.number)] == f'127.0.0.1:{host.raft_port}'
        nodes.await_until('the address', lambda: all(map(known, range(SHARDS))), 90)

    def copy(self, host):
        self.assertEqual(host.end(), 0)
        return shutil.copytree(self.data(host), f'{nodes.make_dir()}/copy')

    def test_a_host_that_has_met_others_does_not_start_with_a_cluster_of_one(self):
        first = self.hosts[0]
        self.assertEqual(first.end(), 0)
        first.command = [flag.partition(',')[0] for flag in first.command]
        self.assertEqual(first.start().process.wait(60), 2)
        self.assertIn('has other members', first.end_of_log())

    def test_hosts_move_one_alone_and_then_all_at_once(self):
        first, second, third = self.hosts
        moved = self.host(3, self.port + 3, data=self.copy(third)).start()
        self.await_address(first, moved)
        self.await_health(first)
        copies = [self.copy(host) for host in (first, second, moved)]
        there = [self.host(i + 1, self.port + 4 + i, self.port + 4, copies[i]).start()
                 for i in range(3)]
        self.assertEqual(there[0].ask('add a 1'), '4')
        self.await_address(there[0], there[1])
        self.await_health(there[2])

    def test_copies_of_all_hosts_leave_the_originals_alone(self):
        copies = [self.copy(host) for host in self.hosts]
        for host in self.hosts[:2]:
            host.start()
        staging = [self.host(i + 1, self.port + 4 + i, self.port + 4, copies[i]) for i in range(3)]
        for host in staging:
            host.start().tell('add a 100')  # at once, since a copy exits when it is refused
        log = pathlib.Path(staging[0].directory, 'log')
        nodes.await_until('the refusal', lambda: b'refused for good' in log.read_bytes(), 60)
        self.assertEqual(self.hosts[2].start().ask('add a 1'), '4')
        for host in staging:
            host.kill()
        self.assertEqual(self.hosts[0].ask('get a'), '4')

    @unittest.skipIf('UBSAN_OPTIONS' in os.environ, 'the check of dynamic types needs a descriptor')
    def test_a_shortage_of_descriptors_stops_no_replica(self):
        host = self.hosts[0]
        usual = resource.prlimit(host.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(host.process.pid, resource.RLIMIT_NOFILE, (3, usual[1]))
        with socket.create_connection(('127.0.0.1', host.raft_port)):
            # Enough for a new segment.
            self.hosts[1].tell('\n'.join(f'add {"a" * 400_001} 1' for _ in range(4)))
            log = pathlib.Path(host.directory, 'log')
            nodes.await_until('the wait', lambda: b'waiting to open' in log.read_bytes(), 60)
        resource.prlimit(host.process.pid, resource.RLIMIT_NOFILE, usual)
        self.await_health(host)
        self.assertNotIn(b'failed', log.read_bytes())

    def test_a_dead_host_blocks_no_creation_and_is_replaced_and_another_is_drained(self):
        first, _, third = self.hosts
        third.kill()
        code, out, _ = ctl.run(self.port, 'health', timeout=30)
        self.assertEqual((code, out.splitlines()[1]), (ctl.DEGRADED, 'host 3 does not answer'))
        ctl.do(first, 'create-group', 'new', 'shard', '1', '2', '3')
        ctl.do(first, '--group=new', 'leader')
        self.assertEqual(ctl.run(self.port, 'remove-group', 'new', timeout=1)[0], ctl.UNKNOWN)
        fourth = self.host(4).start()
        self.assertEqual(fourth.ask('get a'), '3')
        self.assertEqual(ctl.run(self.port, 'forget-host', '2')[0], ctl.REFUSED)
        self.assertEqual(ctl.run(self.port, 'drain', '3')[0], ctl.REFUSED)
        ctl.do(first, 'replace-host', '3', '4')
        self.await_voters(fourth, 1, 2, 4)
        ctl.do(first, 'remove-group', 'new')
        self.await_health(first)
        self.assertEqual(ctl.run(self.port, 'drain', '1')[0], ctl.REFUSED, 'there is no other host')
        fifth = self.host(5).start()
        self.assertEqual(fifth.ask('get a'), '3')
        ctl.do(first, 'drain', '1')
        self.await_voters(fifth, 2, 4, 5)
        self.assertEqual((self.groups(first), first.ask('add a 1')), ({}, '4'))

    def begin_anew(self, survivor):
        others = [self.host(number).start() for number in (2, 3)]
        self.assertEqual(survivor.start().ask('get a'), '3')
        for host in others:
            self.assertEqual(host.ask('get a'), '3')
            ctl.do(survivor, 'add-host', str(host.number))
        self.await_health(survivor)
        survivor.kill()
        self.assertEqual(others[0].ask('add a 1'), '4')

    def test_all_groups_are_backed_up_verified_and_restored(self):
        backup = f'{nodes.make_dir()}/backup'
        code, out, said = ctl.run(self.port, 'backup', backup, timeout=30)
        self.assertEqual((code, out), (ctl.DONE, f'{backup} has 16 of 16 groups\n'), said)
        self.assertIn('[16/16] shard-9: saving', said)
        self.assertEqual(ctl.run(self.port, 'backup', backup)[0], ctl.REFUSED)
        for host in self.hosts:
            host.kill()
        restored = self.host(1)
        restore = ('restore', backup, self.data(restored), f'1=127.0.0.1:{self.port}')
        os.rename(f'{backup}/shard-5.backup', f'{backup}/aside')
        self.assertNotEqual(ctl.run(0, 'verify', backup)[0], ctl.DONE)
        self.assertEqual(ctl.run(0, *restore)[0], ctl.UNKNOWN)
        self.assertNotEqual(restored.start().process.wait(60), 0)
        os.rename(f'{backup}/aside', f'{backup}/shard-5.backup')
        self.assertEqual(ctl.run(0, 'verify', backup)[1].count(': clean'), SHARDS)
        self.assertEqual(ctl.run(0, *restore)[0], ctl.DONE)
        self.assertEqual(ctl.run(0, *restore)[0], ctl.REFUSED)
        restored.end()
        self.begin_anew(restored)

    def test_a_survivor_recovers_all_groups_when_the_majority_is_lost(self):
        first, second, third = self.hosts
        # The other two alone may have the earlier writes. This one needs the survivor's disk.
        third.kill()
        self.assertEqual(first.ask('add a 0'), '3')
        second.kill()
        nodes.await_until('the outage', lambda: ctl.run(self.port, 'health', timeout=0.2)[1]
                          .startswith('unavailable: 0 of 16 groups take writes, 1 of 3'), 60)
        self.assertEqual(ctl.run(0, 'recover', self.data(first), '--yes')[0], ctl.REFUSED)
        first.kill()
        self.assertEqual(ctl.run(0, 'verify', self.data(first))[1].count(': clean'), SHARDS)
        self.assertEqual(ctl.run(0, 'recover', self.data(first), typed='2\n')[0], ctl.REFUSED)
        for _ in range(2):
            code, _, said = ctl.run(0, 'recover', self.data(first), typed='1\n')
            self.assertEqual(code, ctl.DONE, said)
        self.begin_anew(first)
        code, _, said = ctl.run(0, 'recover', self.data(first), '--yes')
        self.assertEqual((code, 'before-recovery' in said), (ctl.REFUSED, True), said)

    def test_a_replica_from_before_a_recovery_is_named_as_the_obstacle(self):
        first = self.hosts[0]
        self.assertEqual(first.end(), 0)
        ctl.do(first, 'recover', f'{self.data(first)}/groups/shard-1', '--yes')
        first.start().ask('get b')
        code, _, said = ctl.run(self.port, 'add-replica', 'shard-1', '2', timeout=30)
        self.assertEqual(code, ctl.REFUSED, said)
        self.assertIn('`ctl remove-replica shard-1 2` deletes it', said)
        ctl.do(first, 'remove-replica', 'shard-1', '2')
        ctl.do(first, 'add-replica', 'shard-1', '2')
        self.assertEqual(self.groups(first)['shard-1']['voters'], [1, 2])


if __name__ == '__main__':
    unittest.main()
