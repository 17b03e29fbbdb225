"""Real processes whose handlers hang, crash, throw, draw random numbers, or were edited."""

import json
import pathlib
import re
import select
import signal
import socket
import subprocess
import unittest

from testing.process import ctl, nodes, pages, programs, sharding

PROGRAM = 'testing/bank/mistakes'
REFUSED = 'this request has hung or crashed node'
HELD = 'is held back'
load_tests = sharding.load_tests


def log_of(member):
    return pathlib.Path(member.directory, 'log').read_text('utf-8', 'replace')


def runs(member):
    return member.process.poll() is None


def pings(member):
    """Whether a new ping comes within a second."""
    while select.select([member.manager], [], [], 0)[0]:
        member.manager.recv(99)
    return bool(select.select([member.manager], [], [], 1)[0])


class Cluster(unittest.TestCase):
    KIND = ()

    def found(self, size, watched=False):
        port = nodes.free_ports(2 * size)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(size))
        self.members = [programs.Member(self, PROGRAM, i + 1, port + i,
                                        f'--troupe.cluster={cluster}',
                                        f'--troupe.http-address=127.0.0.1:{port + size + i}')
                        for i in range(size)]
        for member in self.members:
            self.start(member, *(self.watch(member) if watched else []))
        self.assertEqual(self.members[0].ask('take ann'), '0')
        ctl.do(self.members[0], 'health')
        return self.members[0]

    def watch(self, member):
        """Returns the variables by which systemd asks for pings."""
        member.manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        member.manager.bind('')
        return [f'NOTIFY_SOCKET=@{member.manager.getsockname()[1:].decode()}',
                'WATCHDOG_USEC=600000']

    def start(self, member, *edits):
        own = member.command[member.command.index(PROGRAM):]
        member.command = ['env', *self.KIND, *edits, *own]
        return member.start()

    def await_log(self, pattern):
        return nodes.await_until(pattern, lambda: [
            m for m in self.members if re.search(pattern, log_of(m))], 90)

    def assert_no_page_has_the_key_or_error(self):
        for member in filter(runs, self.members):
            for path in '/cluster', '/status', '/healthz', '/readyz', '/may-stop', '/metrics':
                page = pages.get(member.raft_port + len(self.members), path)
                self.assertNotRegex(str(page), r'\bann\b|a bug', path)

    def assert_one_node_hangs(self, request, named):
        first = self.found(3, watched=True)
        first.tell(request)
        ctl.run(first.raft_port, *(['--group=entities-0'] if self.KIND else []), 'transfer')
        nodes.await_until('the refusal', lambda: REFUSED in first.lines[-1], 90)
        hung, = self.await_log('hangs in ' + named)
        nodes.await_until('/healthz', lambda: pages.get(hung.raft_port + 3, '/healthz')[0] == 503)
        self.assertEqual([m.ask('add ann') for m in self.members], ['1', '2', '3'])
        self.assertIn('hangs in', ctl.run(first.raft_port, 'health', timeout=30)[1])
        self.assert_no_page_has_the_key_or_error()
        nodes.await_until('the watchdog', lambda: all(
            pings(m) != (m is hung) for m in self.members), 60)
        self.assertEqual(hung.end(), 1)

    def await_one_crash(self, named):
        """Returns the member that has crashed, and a survivor. That is not the first member, whose
        next line may still be the answer to the faulty request."""
        crashed, = self.await_log('has crashed in ' + named)
        self.assertEqual(crashed.end(), -signal.SIGABRT)
        return crashed, next(m for m in self.members[1:] if m is not crashed)


class ActorTest(Cluster):

    def check(self, member, *edits):
        done = subprocess.run(
            ['env', *edits, PROGRAM, f'--troupe.check-against=127.0.0.1:{member.raft_port}'],
            capture_output=True, text=True, timeout=90, check=False)
        return done.returncode, done.stdout

    def test_an_edited_rule_is_refused_until_the_operator_accepts_it(self):
        node = self.found(1)
        self.assertEqual(self.check(node)[0], 0)
        code, said = self.check(node, 'OVERDRAFT=1')
        self.assertEqual(code, 1)
        self.assertRegex(said, r'the replay of entr.* \(act\) gives other results')
        node.kill()
        self.start(node, 'OVERDRAFT=1').tell('get ann')
        self.assertEqual((node.process.wait(60), node.end()), (2, 2))
        self.assertNotIn('-1', node.lines)
        self.assertEqual(self.start(node).ask('get ann'), '0')
        self.assertEqual(node.ask('take ann'), '0')
        node.kill()
        node.command.append(re.findall(r'--troupe.accept-replay=\d+', log_of(node))[-1])
        self.assertEqual(self.start(node, 'OVERDRAFT=1').process.wait(60), 2, 'a later one differs')
        node.end()
        node.command[-1] = re.findall(r'--troupe.accept-replay=\d+', log_of(node))[-1]
        self.assertEqual(self.start(node, 'OVERDRAFT=1').ask('get ann'), '-2')

    def test_after_a_clean_stop_nothing_is_replayed(self):
        node = self.found(1)
        self.assertEqual(node.end(), 0)
        self.assertEqual(self.start(node, 'OVERDRAFT=1').ask('get ann'), '0')
        self.assertEqual(node.ask('take ann'), '-1')
        self.assertEqual([self.check(node, *e)[0] for e in (['OVERDRAFT=1'], [])], [0, 1])

    def test_a_random_number_degrades_the_health(self):
        first = self.found(3)
        first.ask('add ann random')
        self.await_log('differ from those at node')
        self.assertEqual(ctl.run(first.raft_port, 'health', timeout=30)[0], ctl.DEGRADED)

    def test_a_read_that_hangs_takes_one_node(self):
        self.assert_one_node_hangs('get ann hang', r'a read after entry \d+ \(look\)')

    def test_the_text_of_an_exception_is_on_no_page(self):
        self.found(1).ask('get ann throw')
        self.await_log('a bug')
        self.assert_no_page_has_the_key_or_error()

    def test_a_read_that_crashes_takes_one_node(self):
        self.found(3).tell('get ann abort')
        _, other = self.await_one_crash(r'a read after entry \d+ \(look\)')
        self.assertIn(REFUSED, other.ask('get ann abort'))
        self.assertIn(HELD, other.ask('get ann kill'))
        self.assertEqual(other.ask('add ann'), '1')
        self.assertEqual(sum(map(runs, self.members)), 2)

    def test_the_next_start_names_the_entry_that_is_to_be_skipped(self):
        node = self.found(1)
        self.assertEqual(node.ask('add ann'), '1')
        node.tell('add ann kill')
        self.assertEqual((node.end(), self.start(node).process.wait(60)), (-9, -9))
        node.end()
        entry = re.search(r'ended during entry (\d+) \(act\)', log_of(node))[1]
        node.command.append(f'--troupe.skip-entries={entry}')
        self.assertEqual(self.start(node).ask('get ann'), '1')


class EntitiesTest(Cluster):
    KIND = ('ENTITIES=1',)

    def test_a_write_that_hangs_takes_one_replica(self):
        self.assert_one_node_hangs('add ann hang', r".*entry \d+ \(account/act, key 'ann'\)")

    def test_the_pages_report_a_failing_timer_without_its_key_or_error(self):
        node = self.found(1)
        node.ask('later ann throw')
        self.await_log('a bug')
        nodes.await_until('the problem', lambda: 'it reports a problem' in pages.get(
            node.raft_port + 1, '/status')[1], 90)
        self.assert_no_page_has_the_key_or_error()

    def test_a_timer_that_crashes_is_parked_until_the_operator_retries_it(self):
        self.assertEqual(self.found(3).ask('later ann abort'), '0')
        crashed, other = self.await_one_crash(r".* \(account/timer/act, key 'ann'\)")
        nodes.await_until('the parked timer', lambda: REFUSED in ctl.do(other, 'failures'), 60)
        self.assertIn(HELD, other.ask('add bob abort'))
        self.assertEqual((other.ask('get ann'), sum(map(runs, self.members))), ('0', 2))
        timer, = json.loads(ctl.do(other, 'entity', 'account', 'ann'))['timers']['first']
        self.assertEqual((timer['due_ms'], timer['message']['bug']), (None, 'abort'))
        self.assertIn(REFUSED, timer['error'])
        self.assert_no_page_has_the_key_or_error()
        for member in self.members:
            member.kill()
            self.start(member, 'MENDED=1')
        self.assertEqual(other.ask('get ann'), '0')
        self.assertEqual(self.await_log(r'\[entities-\d\] in the last run'), [crashed])
        nodes.await_until('the timer', lambda: ctl.do(other, 'retry-failures')
                          and other.ask('get ann') == '1', 60)

    def test_each_of_many_timers_that_fall_due_together_crashes_once(self):
        host = self.found(1)
        host.tell('many ann abort')
        for _ in range(12):
            self.assertEqual((host.process.wait(60), host.end()), (-signal.SIGABRT,) * 2)
            self.start(host)
        self.assertEqual(host.ask('add ann'), '1')
        self.assertEqual(ctl.do(host, 'failures').count(REFUSED), 12)

    def test_a_call_that_crashes_is_set_aside_until_the_operator_drops_it(self):
        self.found(3).tell('pass ann abort')
        _, other = self.await_one_crash(r".* \(account/act, key 'other'\)")
        listed = nodes.await_until('the call', lambda: re.search(
            r"(entities-\d): call (\d+) of account 'other': .*" + REFUSED,
            ctl.do(other, 'failures')), 60)
        nodes.await_until('health', lambda: 'is set aside' in ctl.run(other.raft_port, 'health')[1])
        self.assertEqual(other.ask('get ann'), '0')
        ctl.do(other, '--group=' + listed[1], 'drop-failure', listed[2])
        nodes.await_until('the response', lambda: other.ask('get ann') == '100', 60)
        self.assertEqual(sum(map(runs, self.members)), 2)

    def test_one_bug_with_many_keys_takes_one_host_at_a_time(self):
        self.found(3).tell('add ann abort')
        crashed, other = self.await_one_crash(r".* \(account/act, key 'ann'\)")
        self.assertIn(REFUSED, other.ask('add ann abort'))
        for key in 'bob', 'cid', 'dan', 'eve':
            self.assertIn(HELD, other.ask(f'add {key} abort'))
            self.assertEqual(other.ask(f'get {key}'), '0')
        self.assertIn(HELD, ctl.run(other.raft_port, 'health')[1])
        for survivor in filter(runs, self.members):
            survivor.kill()
            self.start(survivor)
        self.assertIn(HELD, other.ask('add fay abort'))
        self.start(crashed)
        nodes.await_until('the end of the hold', lambda: other.ask('add ann') == '1', 60)

    def test_a_timer_that_was_running_at_two_kills_is_put_off(self):
        host = self.found(1)
        self.assertIn('a bug', host.ask('add ann throw'))
        self.await_log(r"\[entities-\d\] a handler has thrown in .* \(account/act, key 'ann'\)")
        host.tell('later ann kill')
        for _ in range(2):
            self.assertEqual((host.process.wait(60), host.end()), (-9, -9))
            self.start(host)
        self.assertEqual(host.ask('add ann'), '1')
        self.assertIn('when two processes ended', ctl.do(host, 'failures'))


if __name__ == '__main__':
    unittest.main()
