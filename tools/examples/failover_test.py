"""The bank and the scheduler as three processes each, under kills and partitions."""

import itertools
import os
import pathlib
import random
import subprocess
import time
import unittest

from testing.process import certificates, ctl, formation, links, nodes, programs

SEED = int(os.environ.get('SEED', random.randrange(1 << 32)))
# Folders with other builds of the examples, such as CMake's or those for another CAF. The members
# take them in turn.
BUILDS = os.environ.get('BUILDS', 'tools/examples').split(',')


def example(test, name, number, port, *flags):
    return programs.Member(test, f'{BUILDS[number % len(BUILDS)]}/{name}', number, port, *flags)


def await_answers(member, count):
    """The deadline is for each answer, so that a slow machine is not taken for a stall."""
    while (seen := len(member.lines)) < count:
        nodes.await_until('the next answer', lambda: len(member.lines) > seen, 90)


class FailoverTest(unittest.TestCase):

    def start(self, program):
        print(f'replay: bazel test //tools/examples:failover_test --test_env=SEED={SEED}')
        self.rng = random.Random(SEED)
        self.network = links.Network(self)
        port, real = nodes.free_ports(3), nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        self.members = [example(self, program, i + 1, port + i, f'--troupe.cluster={cluster}',
                                f'--troupe.listen=127.0.0.1:{real + i}') for i in range(3)]
        for i, member in enumerate(self.members):
            self.network.add(member, port + i, real + i)
            member.start()
        formation.await_registration(self.members)

    def leader(self):
        def known():
            code, said, _ = ctl.run(self.rng.choice(self.members).raft_port, 'leader')
            return code == ctl.DONE and self.members[int(said) - 1]
        return nodes.await_until('a leader', known, 60)

    def faults(self, load):
        """Kills or isolates the leader in turns. `load` gives work to a process, and returns a
        function that waits for its end."""
        for kills in (True, False) * 3:
            victim = self.leader()
            others = [m for m in self.members if m is not victim]
            waits = [load(m) for m in (others if kills else self.members)]
            time.sleep(self.rng.uniform(0, 0.05))
            cuts = [] if kills else [self.network.link(victim, other) for other in others]
            if kills:
                victim.kill()
            for link in cuts:
                link.cut()
            for member in others:
                load(member)()
            for link in cuts:
                link.mend()
            if kills:
                victim.start()
            for wait in waits:
                wait()

    def test_no_deposit_is_lost_or_doubled_and_no_surviving_caller_gets_an_error(self):
        self.start('bank')
        sent = dict.fromkeys(self.members, 0)

        def deposit(member):
            member.tell('\n'.join([f'account{member.number} 1'] * 100))
            sent[member] += 100
            count = sent[member]
            return lambda: await_answers(member, count)

        self.faults(deposit)
        for member, count in sent.items():
            self.assertEqual(member.lines, [str(n + 1) for n in range(count)])
        for member in self.members:
            member.kill()
        for member in self.members:
            member.start()
        for member, count in sent.items():
            self.assertEqual(self.members[0].ask(f'account{member.number} 0'), str(count))

    def events(self):
        """Returns what all processes printed, in the order of their common clock."""
        return sorted((int(line.split()[0]), m.number, line.split()[1:])
                      for m in self.members for line in list(m.lines))

    def test_every_job_is_finished_once_and_there_are_never_two_dispatchers(self):
        self.start('scheduler')
        numbers, jobs = itertools.count(), set()

        def submit(member):
            mine = {f'job{next(numbers)}' for _ in range(10)}
            jobs.update(mine)
            member.tell('\n'.join(f'{job} {self.rng.randrange(300)}' for job in mine))
            return lambda: nodes.await_until('they are finished', lambda: mine <= {
                words[1] for _, _, words in self.events() if words[0] == 'finished'}, 90)

        self.faults(submit)
        events = self.events()
        self.assertEqual([e for e in events if e[2][0] == 'error'], [])
        finished = {(words[1], words[3]) for _, _, words in events if words[0] == 'finished'}
        self.assertEqual(sorted(job for job, _ in finished), sorted(jobs))
        kills = [(at, m.number, ['stop']) for m in self.members for at in m.killed_at]
        working, tokens = None, []
        for _, number, words in sorted(events + kills):
            if words[0] == 'start':
                self.assertIsNone(working, f'node {number} starts beside another')
                working = number
                tokens.append(int(words[2]))
            elif words[0] == 'stop' and working == number:
                working = None
            elif words[0] == 'run':
                self.assertEqual((number, int(words[3])), (working, tokens[-1]))
        self.assertEqual(tokens, sorted(tokens))
        self.assertGreaterEqual(len(set(tokens)), 6)

    def test_a_bank_grows_with_tls_and_ctl_operates_it(self):
        files = certificates.make('node=127.0.0.1', 'operator')
        tls = certificates.library_flags(files)
        port = nodes.free_ports(2)
        first = example(self, 'bank', 1, port, f'--troupe.address=127.0.0.1:{port}', *tls).start()
        self.assertEqual(first.ask('ann 5'), '5')
        operator = certificates.flags(files, 'operator')
        for order in ('snapshot', '1'), ('purge', '1', '2'):
            self.assertEqual(ctl.run(port, *operator, *order)[0], ctl.DONE, order)
        first.kill()
        first.command.append(f'--troupe.join=127.0.0.1:{port + 1}')
        first.start()
        second = example(self, 'bank', 2, port + 1, f'--troupe.address=127.0.0.1:{port + 1}',
                         f'--troupe.join=127.0.0.1:{port}', *tls).start()
        nodes.await_until('it leads', lambda: ctl.run(port, *operator, 'transfer', '2')[0] == 0, 60)
        self.assertEqual(second.ask('ann 2'), '7')
        self.assertEqual(ctl.run(port, 'members')[0], ctl.REFUSED)

    def test_a_program_that_cannot_read_the_log_exits(self):
        port = nodes.free_ports()
        member = example(self, 'bank', 1, port, f'--troupe.address=127.0.0.1:{port}').start()
        self.assertEqual(member.ask('ann 5'), '5')
        self.assertEqual(member.end(), 0)
        member.command[0] = 'tools/examples/scheduler'
        self.assertEqual(member.start().process.wait(60), 2)
        member.end()
        member.command[0] = 'tools/examples/bank'
        self.assertEqual(member.start().ask('ann 0'), '5')

    def test_wrong_options_are_named(self):
        def file(line):
            path = pathlib.Path(nodes.make_dir(), 'caf.ini')
            path.write_text(f'troupe {{\ndata-dir="d"\n{line}\n}}\n', encoding='utf-8')
            return [f'--config-file={path}']

        for flags, words in (
                (file('id=2\ncluster="1=a:1"'), 'does not have node 2'),
                (file('request_timeout=1s'), 'request_timeout: is no option'),
                (file('election-timeout=0s'), 'election-timeout: must be'),
                (file('election-timeout=150000000min'), 'election-timeout: must be'),
                (file('cluster="1=a:1,2=a:1"'), 'a:1 twice'),
                ([], 'data-dir: is missing'),
                (['--troupe.data-dir=d'], 'address: is missing'),
                (['--troupe.data-dir=d', '--troupe.cluster=a:1'], 'is not ID=HOST:PORT'),
                (['--troupe.data-dir=d', '--troupe.cluster=2=a:1'], 'does not have node 1'),
                (['--troupe.data-dir=d', '--troupe.address=a:1', '--troupe.tls-ca=x'], 'tls: ')):
            done = subprocess.run(['tools/examples/bank', *flags], capture_output=True, text=True,
                                  stdin=subprocess.DEVNULL, timeout=60, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(words, done.stderr)

    def test_the_bank_has_at_most_40_lines(self):
        bank = pathlib.Path('tools/examples/bank.cc').read_text(encoding='utf-8')
        self.assertLessEqual(len(bank.splitlines()), 40)


if __name__ == '__main__':
    unittest.main()
