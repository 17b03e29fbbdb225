"""The lock service and the bank with two branches, as three processes each."""

import pathlib
import signal
import unittest

from testing.process import formation, nodes, programs


class ServicesTest(unittest.TestCase):

    def start(self, program):
        port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        return [programs.Member(self, f'tools/examples/{program}', i + 1, port + i,
                                f'--troupe.cluster={cluster}').start() for i in range(3)]

    def acquire(self, member):
        """Returns the token. A very busy machine may lose a session, and so the request."""
        while (answer := member.ask('acquire door')).startswith('all locks are lost'):
            pass
        return int(answer.removeprefix('door '))

    def test_a_lock_passes_on_when_its_holder_releases_it_hangs_or_is_killed(self):
        first, second, third = self.start('locks')
        formation.await_registration([first, second, third])
        tokens = [self.acquire(first)]
        first.tell('release door')
        tokens.append(self.acquire(second))
        second.process.send_signal(signal.SIGSTOP)
        tokens.append(self.acquire(third))
        second.process.send_signal(signal.SIGCONT)
        nodes.await_until('it is told', lambda: 'all locks are lost' in second.lines[-1], 60)
        third.kill()
        tokens.append(self.acquire(first))
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_no_money_is_made_or_lost_when_hosts_are_killed_during_transfers(self):
        teller, *others = self.start('branches')
        self.assertEqual([teller.ask('open east ann 1000'), teller.ask('open west bob 1000')],
                         ['1', '1'])
        batch = ['transfer east ann west bob 3', 'transfer west bob east ann 1',
                 'transfer east ann west nobody 2'] * 50
        for victim in others:
            expected = len(teller.lines) + len(batch)
            teller.tell('\n'.join(batch))
            victim.kill()
            nodes.await_until('all answers', lambda n=expected: len(teller.lines) >= n, 90)
            victim.start()
        nodes.await_until('the money has arrived', lambda: [
            teller.ask('balance east ann'), teller.ask('balance west bob')] == ['800', '1200'], 60)

    def test_the_lock_service_has_at_most_80_lines(self):
        files = pathlib.Path('tools/examples').glob('locks.[ch]*')
        self.assertIn(sum(len(f.read_text(encoding='utf-8').splitlines()) for f in files),
                      range(1, 81))


if __name__ == '__main__':
    unittest.main()
