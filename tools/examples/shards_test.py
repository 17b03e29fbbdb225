"""The sharded store as processes, and ctl at its hosts."""

import json
import os
import pathlib
import re
import shutil
import unittest

from testing.process import certificates, ctl, nodes, programs

SHARDS = 16
KEYS = [chr(ord('a') + i) for i in range(SHARDS)]  # one in each shard


class ShardsTest(unittest.TestCase):

    def host(self, number, *flags):
        cluster = ','.join(f'{i + 1}=127.0.0.1:{self.port + i}' for i in range(3))
        port = self.port + number - 1
        return programs.Member(self, 'tools/examples/shards', number, port,
                               f'--troupe.cluster={cluster}', f'--troupe.address=127.0.0.1:{port}',
                               *flags).start()

    def start(self, *flags):
        self.port = nodes.free_ports(5)
        self.hosts = [self.host(number, *flags) for number in (1, 2, 3)]
        for host in self.hosts:
            self.assertEqual(host.ask('get a'), '0')

    def groups(self, host):
        return {g['name']: g for g in json.loads(ctl.do(host, '--json', 'groups'))['groups']}

    def test_it_grows_from_three_hosts_to_five_under_load_and_survives_a_kill(self):
        self.start()
        client, rounds = self.hosts[0], 0

        def values():
            return [line for line in client.lines[1:] if not line.startswith('spread')]

        def load():
            nonlocal rounds
            rounds += 1
            client.tell('\n'.join(f'add {key} 1' for key in KEYS))
            nodes.await_until('all answers', lambda: len(values()) == rounds * SHARDS, 90)

        def reports():
            load()
            said = [line for host in self.hosts for line in host.lines if line.startswith('spread')]
            return len(said) == 3 and said

        load()
        self.hosts += [self.host(4), self.host(5)]
        for host in self.hosts[3:]:
            self.assertEqual(host.ask('get a'), '1')
        for host in self.hosts[:3]:
            host.tell('spread 5')
        self.assertEqual(nodes.await_until('the moves', reports, 200), ['spread: OK'] * 3)
        for host in self.hosts:
            mine = [n for n in range(SHARDS) if (host.number - 1 - n) % 5 < 3]
            self.assertEqual(set(self.groups(host)), {f'shard-{n}' for n in mine})

        def leaders_are_spread():
            led = [sum(g['role'] == 'leader' for g in self.groups(h).values()) for h in self.hosts]
            return sum(led) == SHARDS and min(led) >= 2
        nodes.await_until('leaders on all hosts', leaders_are_spread, 60)
        self.hosts[3].kill()
        load()
        self.assertEqual(values(), [str(n + 1) for n in range(rounds) for _ in KEYS])
        self.assertEqual(self.hosts[3].start().ask('get p'), str(rounds))
        for host in self.hosts:
            self.assertEqual(host.end(), 0)

    def test_no_acknowledged_write_is_lost_when_all_hosts_are_killed(self):
        self.start()
        for key in KEYS:
            self.assertEqual(self.hosts[0].ask(f'add {key} 7'), '7')
        for host in self.hosts:
            host.kill()
        for host in self.hosts[1:]:
            host.start()
        self.assertEqual({self.hosts[1].ask(f'get {key}') for key in KEYS}, {'7'})

    def test_ctl_backs_up_removes_restores_and_moves_a_group(self):
        self.start()
        first, second, _ = self.hosts
        self.assertEqual(first.ask('add a 5'), '5')  # in shard-1
        self.assertIn('healthy', ctl.do(second, '--group=shard-1', 'health'))
        folder = nodes.make_dir()
        ctl.do(second, '--group=shard-1', 'backup', f'{folder}/backup')
        ctl.do(second, 'remove-group', 'shard-1')
        self.assertNotIn('shard-1', self.groups(first))
        ctl.do(first, 'restore', f'{folder}/backup', f'{folder}/data', f'1=127.0.0.1:{self.port}')
        os.rename(f'{folder}/data', f'{first.directory}/data/groups/shard-1')
        ctl.do(second, 'create-group', 'shard-1', 'shard', '1')
        self.assertEqual(ctl.do(second, '--group=shard-1', 'leader'), '1\n')
        ctl.do(first, 'add-replica', 'shard-1', '2')
        ctl.do(first, 'move-replica', 'shard-1', '1', '3')
        self.assertNotIn('shard-1', self.groups(first))
        self.assertEqual(second.ask('add a 1'), '6')
        self.assertEqual(self.groups(second)['shard-1']['voters'], [2, 3])
        ctl.do(first, 'remove-replica', 'shard-1', '2')
        self.assertRegex(ctl.do(self.hosts[2], 'groups'), r'shard-1 \(shard\): leader, .* voters 3')

    def test_a_backup_that_is_restored_beside_its_group_waits_until_that_is_removed(self):
        self.start()
        first, _, third = self.hosts
        self.assertEqual(first.ask('add a 5'), '5')  # in shard-1
        backup = f'{nodes.make_dir()}/backup'
        ctl.do(first, '--group=shard-1', 'backup', backup)
        self.assertEqual(first.ask('add a 1'), '6')
        ctl.do(first, 'remove-replica', 'shard-1', '3')
        said = ctl.do(first, 'restore', backup, f'{third.directory}/data/groups/shard-1',
                      f'3=127.0.0.1:{third.raft_port}')
        self.assertIn('create-group shard-1 KIND 3', said)
        got, _, said = ctl.run(self.port, 'add-replica', 'shard-1', '3', timeout=30)
        self.assertEqual(got, ctl.REFUSED, said)
        self.assertIn('has data already', said)
        self.assertNotIn('shard-1', self.groups(third))
        ctl.do(first, 'remove-group', 'shard-1')
        ctl.do(first, 'create-group', 'shard-1', 'shard', '3')
        self.assertEqual(first.ask('get a'), '5')

    def test_a_host_starts_with_a_corrupt_replica_and_with_a_stray_file_in_its_catalog(self):
        self.start()
        first, _, third = self.hosts
        self.assertEqual(third.ask('add a 5'), '5')  # in shard-1
        self.assertEqual(third.end(), 0)
        data = pathlib.Path(third.directory, 'data')
        (data / 'groups/shard-1/vote').write_bytes(b'x' * 8192)
        (data / 'catalog/shard-2~').write_bytes(b'x')
        self.assertEqual(third.start().ask('add a 1'), '6')
        self.assertIn('corrupt', self.groups(third)['shard-1']['failure'])
        ctl.do(first, 'remove-replica', 'shard-1', '3')
        ctl.do(first, 'add-replica', 'shard-1', '3')
        self.assertEqual(self.groups(third)['shard-1']['failure'], '')

    def await_registration(self, after=None):
        """Returns the log id of a membership of shard-1 that knows the directory of each voter."""
        def registered():
            code, said, _ = ctl.run(self.port, '--group=shard-1', '--json', 'members')
            members = code == 0 and json.loads(said)
            return (members and members['committed'] and members['registered'] == [1, 2, 3]
                    and members['log_id'] != after and members['log_id'])
        return nodes.await_until('the registration', registered, 60)

    def await_advice(self, host, problem):
        """Returns the log line of the host's replica of shard-1 about the problem."""
        log = pathlib.Path(host.directory, 'log')

        def lines():
            self.hosts[0].ask('add a 1')
            return re.findall(rf'\[shard-1\].*{problem}.*\n', log.read_text(encoding='utf-8'))
        return nodes.await_until(problem, lines, 60)[0]

    def follow(self, advice):
        self.assertNotIn('empty', advice)  # the host's directory has the other groups
        commands = re.findall('`ctl (.*?)`', advice)
        self.assertTrue(commands, advice)
        for command in commands:
            ctl.do(self.hosts[0], *command.split())

    def assert_can_serve_alone(self, host):
        count = self.hosts[0].ask('get a')
        ctl.do(self.hosts[0], 'remove-replica', 'shard-1', '1')
        ctl.do(self.hosts[0], 'remove-replica', 'shard-1', '2')
        self.assertEqual(host.ask('get a'), count)

    def test_the_advice_in_the_log_repairs_a_replica_that_lost_its_directory(self):
        self.start()
        third = self.hosts[2]
        self.assertEqual(third.ask('add a 5'), '5')  # in shard-1
        self.await_registration()
        self.assertEqual(third.end(), 0)
        shutil.rmtree(f'{third.directory}/data/groups/shard-1')
        self.follow(self.await_advice(third.start(), 'refuses an append'))
        self.assert_can_serve_alone(third)

    def test_the_advice_in_the_log_repairs_a_replica_that_was_rolled_back(self):
        self.start()
        third = self.hosts[2]
        directory, copy = f'{third.directory}/data/groups/shard-1', f'{nodes.make_dir()}/copy'
        self.assertEqual(third.ask('add a 5'), '5')  # in shard-1
        before = self.await_registration()
        self.assertEqual(third.end(), 0)
        shutil.copytree(directory, copy)
        self.assertEqual(third.start().ask('add a 1'), '6')
        self.await_registration(after=before)
        self.assertEqual(third.end(), 0)
        shutil.rmtree(directory)
        shutil.move(copy, directory)
        self.follow(self.await_advice(third.start(), 'refused for good'))
        self.assert_can_serve_alone(third)

    def test_the_advice_in_the_log_repairs_a_replica_that_a_backup_was_restored_over(self):
        self.start()
        first, _, third = self.hosts
        backup, directory = f'{nodes.make_dir()}/backup', f'{third.directory}/data/groups/shard-1'
        self.await_registration()
        ctl.do(first, '--group=shard-1', 'backup', backup)
        self.assertEqual(third.end(), 0)
        shutil.rmtree(directory)
        ctl.do(first, 'restore', backup, directory, f'3=127.0.0.1:{third.raft_port}')
        advice = self.await_advice(third.start(), 'Two groups have this name')
        self.assertIn('delete groups/shard-1 ', advice)
        self.assertEqual(third.end(), 0)
        shutil.rmtree(directory)
        third.start()
        self.follow(advice)
        self.assert_can_serve_alone(third)

    def test_the_advice_in_the_log_deletes_a_replica_that_is_no_member_any_more(self):
        self.start()
        first, _, third = self.hosts
        self.await_registration()
        ctl.do(first, '--group=shard-1', 'remove', '3')
        self.follow(self.await_advice(third, 'was removed from the cluster'))
        self.assertNotIn('shard-1', self.groups(third))

    def test_no_replica_is_added_at_the_address_of_another_host(self):
        self.start()
        first, _, third = self.hosts
        ctl.do(first, 'create-group', 'one', 'shard', '1')
        nodes.await_until('a leader', lambda: self.groups(first)['one']['role'] == 'leader', 60)
        got, _, said = ctl.run(self.port, 'add-replica', 'one', f'2=127.0.0.1:{third.raft_port}',
                               timeout=2)
        self.assertNotEqual(got, 0, said)
        self.assertNotIn('one', self.groups(third))
        ctl.do(first, 'add-replica', 'one', '2')
        self.assertEqual(self.groups(first)['one']['voters'], [1, 2])

    def test_ctl_says_what_is_wrong_with_a_command(self):
        self.start()
        for words, code, why in (
                (['status'], ctl.USAGE, 'name one with --group'),
                (['--group=none', 'status'], ctl.REFUSED, 'no host that answers runs a replica'),
                (['create-group', 'a/b', 'shard', '1'], ctl.USAGE, 'name'),
                (['create-group', 'new', 'bank', '1'], ctl.REFUSED, "there is no kind 'bank'"),
                (['create-group', 'new', 'shard', '9'], ctl.USAGE, 'host 9 is not known'),
                (['remove-group', 'none'], ctl.REFUSED, 'there is no group none'),
                (['move-replica', 'shard-0', '1', '2'], ctl.REFUSED, 'already has a replica')):
            got, _, said = ctl.run(self.port, *words, timeout=30)
            self.assertEqual(got, code, (words, said))
            self.assertIn(why, said)

    def test_hosts_talk_over_tls(self):
        files = certificates.make('node=127.0.0.1', 'operator')
        self.start(*certificates.library_flags(files))
        self.assertEqual(self.hosts[2].ask('add a 5'), '5')
        ctl.do(self.hosts[0], *certificates.flags(files, 'operator'), 'remove-group', 'shard-0')
        self.assertEqual(ctl.run(self.port, 'groups')[0], ctl.REFUSED)

    def test_it_has_at_most_120_lines(self):
        lines = pathlib.Path('tools/examples/shards.cc').read_text(encoding='utf-8').splitlines()
        self.assertLessEqual(len(lines), 120)


if __name__ == '__main__':
    unittest.main()
