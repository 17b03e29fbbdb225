"""The feed as three processes: over ZeroMQ, with subscribers and spans, while they are killed."""

import os
import pathlib
import unittest

from testing.process import nodes, programs

TRACE = '4bf92f3577b34da6a3ce929d0e0e4736'


class FeedTest(unittest.TestCase):

    def setUp(self):
        run = os.urandom(8).hex()
        self.members = [programs.Program(self, 'tools/examples/feed') for _ in range(3)]
        for number, member in enumerate(self.members, 1):
            member.command += [str(number), f'{member.directory}/data', '1',
                               *(f'ipc://@troupe-feed-{run}-{n}' for n in (1, 2, 3))]
            member.start()

    def await_posts(self, member, count):
        nodes.await_until(f'{count} posts', lambda: len(member.lines) >= count, 90)

    def test_every_subscriber_gets_each_post_once_and_resumes_after_a_kill(self):
        texts = []
        for turn, victim in enumerate(self.members * 2):
            writer = self.members[(turn + 1) % 3]
            new = [f'post-{len(texts) + n}' for n in range(300)]
            writer.tell('\n'.join(new))
            self.await_posts(victim, len(texts) + 1)
            victim.kill()
            texts += new
            self.await_posts(writer, len(texts))
            victim.command[3] = str(int(victim.lines[-1].split()[0]) + 1)
            victim.start()
            self.await_posts(victim, len(texts))
        for member in self.members:
            self.await_posts(member, len(texts))
            self.assertEqual(member.lines, self.members[0].lines)
        self.assertEqual([line.split()[1] for line in self.members[0].lines], texts)
        self.assertEqual([member.end() for member in self.members], [0, 0, 0])

    def test_the_spans_of_a_traced_post_reach_the_sink_of_every_node(self):
        self.members[0].ask('first')
        for member in self.members:
            self.await_posts(member, 1)
        self.assertRegex(self.members[0].ask(f'00-{TRACE}-00f067aa0ba902b7-01 hi'), r'^\d+ hi$')
        for member in self.members:
            log = pathlib.Path(member.directory, 'log')
            nodes.await_until('its spans', lambda log=log: all(
                f'{TRACE} raft.{name}' in log.read_text('utf-8') for name in ('fsync', 'apply')))


if __name__ == '__main__':
    unittest.main()
