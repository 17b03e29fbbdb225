"""What an operator needs in an outage: the cluster's health, and backups."""

import json
import os
import pathlib
import pty
import subprocess
import unittest

from testing.process import ctl, nodes

CORRUPT, UNREADABLE = 2, 3


class QuorumTest(unittest.TestCase):

    def test_a_survivor_tells_the_truth_and_gives_only_a_stale_backup(self):
        cluster = nodes.three_nodes(self)
        survivor = nodes.await_leader(cluster)
        first, second = (node for node in cluster if node is not survivor)
        survivor.call('SET', 'k', 'v')
        self.assertIn('3 of 3 members', ctl.do(first, 'health'))
        first.kill()
        code, out, _ = ctl.run(second.raft_port, '--json', 'health', timeout=20)
        self.assertEqual((code, json.loads(out)['problems']),
                         (ctl.DEGRADED, {first.number: 'does not answer'}))
        second.kill()

        def refused(*words):
            code, out, said = ctl.run(survivor.raft_port, *words, timeout=1)
            self.assertEqual(code, ctl.REFUSED, out + said)
            return out + said
        # At first the survivor still takes itself for the leader.
        file = f'{survivor.directory}/backup'
        self.assertIn('--stale', refused('backup', file))
        members = refused('members')
        self.assertEqual(members.count('voter, does not answer'), 2, members)
        self.assertIn('no quorum', members)
        self.assertIn('unavailable: no quorum, only 1 of 3', refused('health'))

        code, _, said = ctl.run(survivor.raft_port, 'backup', '--stale', file)
        self.assertEqual(code, ctl.DONE, said)
        self.assertIn('may lack acknowledged writes', said)
        directory = f'{survivor.directory}/new'
        node = nodes.member(self, 7, f'--data_dir={directory}')
        ctl.run(0, 'restore', file, directory, f'7=127.0.0.1:{node.raft_port}')
        self.assertEqual(node.start().call('GET', 'k'), 'v')


class StreamTest(unittest.TestCase):

    def setUp(self):
        self.old = nodes.one_node(self).start()
        self.old.call('SET', 'k', 'x' * 2_000_000)
        self.back_up = (f'--node=127.0.0.1:{self.old.raft_port}', 'backup', '-')
        self.backup = ctl.pipe(*self.back_up).stdout
        self.file = pathlib.Path(self.old.directory, 'backup')
        self.dir = f'{self.old.directory}/new'
        self.node = nodes.member(self, 7, f'--data_dir={self.dir}')
        self.target = (self.dir, f'7=127.0.0.1:{self.node.raft_port}')

    def test_only_an_intact_backup_is_verified_or_restored(self):
        self.assertEqual(ctl.pipe('verify', self.file).returncode, UNREADABLE)
        whole = self.backup
        flipped = whole[:900_000] + b'y' + whole[900_001:]
        for content in (b'', whole[:-1], whole[:-24], whole + b'x', flipped, whole):
            self.file.write_bytes(content)
            for source in (self.file, '-', '/dev/stdin'):
                done = ctl.pipe('verify', source, stdin=content)
                self.assertEqual(done.returncode, ctl.DONE if content is whole else CORRUPT, done)
            done = ctl.pipe('restore', '-', *self.target, stdin=content)
            self.assertEqual((done.returncode, os.path.exists(self.dir)),
                             (ctl.DONE, True) if content is whole else (ctl.REFUSED, False))

    def test_a_backup_that_was_not_written_fails(self):
        reader, writer = os.pipe()
        os.close(reader)
        for sink in (writer, '/dev/full'):
            with open(sink, 'wb') as stdout:
                self.assertNotEqual(subprocess.call([nodes.CTL, *self.back_up], stdout=stdout), 0)

    def test_no_node_starts_after_a_killed_restore_until_it_is_repeated(self):
        with subprocess.Popen([nodes.CTL, 'restore', '-', *self.target], bufsize=0,
                              stdin=subprocess.PIPE) as restore:
            restore.stdin.write(self.backup[:-1])
            restore.kill()
        self.assertEqual(self.node.launch().process.wait(timeout=60), 2)
        self.assertIn('run `ctl restore` again', self.node.log())
        self.assertEqual(ctl.pipe('restore', '-', *self.target, stdin=self.backup).returncode, 0)
        self.assertEqual(self.node.start().call('STRLEN', 'k'), 2_000_000)

    def test_a_terminal_gets_progress_and_no_backup(self):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        self.assertEqual(subprocess.call([nodes.CTL, *self.back_up], stdout=terminal, timeout=60),
                         ctl.USAGE)
        self.file.write_bytes(self.backup)
        subprocess.check_call([nodes.CTL, 'restore', self.file, *self.target], stderr=terminal)
        with open(screen, 'rb', closefd=False) as shown:
            self.assertRegex(shown.readline(), rb'restores #+\.+ \d\d %.*# 100 % of 1 MiB')


if __name__ == '__main__':
    unittest.main()
