"""Users of --users, as redis-cli and operators meet them."""

import contextlib
import os
import signal
import subprocess
import unittest

from testing.process import nodes

ALICE = 'user alice on >secret ~app:* +@read +set\n'
ROOT = 'user root on >toor ~* +@all\n'


class UsersTest(unittest.TestCase):

    def setUp(self) -> None:
        self.node = nodes.one_node(self)
        self.path = f'{self.node.directory}/users.acl'
        self.node.flags.append(f'--users={self.path}')

    def write(self, text: str) -> None:
        with open(self.path, 'w', encoding='utf-8') as file:
            file.write(text)

    def cli(self, *words: str, user: str = '', password: str = '') -> str:
        """Returns what redis-cli prints. The password is not on its command line."""
        name = ['--user', user] if user else []
        return subprocess.run(
            ['redis-cli', '-p', str(self.node.client_port), *name, *words],
            env={**os.environ, 'REDISCLI_AUTH': password} if password else None,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, text=True).stdout.strip()

    def alice(self, *words: str) -> str:
        return self.cli(*words, user='alice', password='secret')

    def root(self, *words: str) -> str:
        return self.cli(*words, user='root', password='toor')

    def test_redis_cli_logs_in(self) -> None:
        self.write(ALICE + ROOT)
        self.node.start()
        self.assertEqual(self.cli('GET', 'app:1'), 'NOAUTH Authentication required.')
        self.assertIn('WRONGPASS', self.cli('GET', 'app:1', user='alice', password='toor'))
        self.assertEqual(self.alice('SET', 'app:1', 'v'), 'OK')
        self.assertEqual(self.alice('READ', 'stale', 'GET', 'app:1'), 'v')
        self.assertRegex(self.alice('GET', 'other'), '^NOPERM .* one of the keys')
        self.assertRegex(self.alice('FLUSHALL'), "^NOPERM .* the 'flushall' command")
        self.assertRegex(self.alice('ACL', 'LOAD'), r"^NOPERM .* the 'acl\|load' command")
        self.assertEqual(self.root('ACL', 'WHOAMI'), 'root')

    def test_the_file_is_read_again(self) -> None:
        self.write(ROOT)
        self.node.start()
        self.assertIn('WRONGPASS', self.alice('GET', 'app:1'))
        self.write(ROOT + ALICE)
        self.assertEqual(self.root('ACL', 'LOAD'), 'OK')
        self.assertEqual(self.alice('SET', 'app:1', 'v'), 'OK')

        self.write('user bob on toor\n' + ROOT)
        self.assertRegex(self.root('ACL', 'LOAD'), '^ERR .*users.acl: line 1: rule 2 ')
        self.node.await_said('only unchanged users stay in effect')
        self.assertIn('WRONGPASS', self.alice('GET', 'app:1'))
        self.write(ROOT + ALICE)
        self.assertEqual(self.root('ACL', 'LOAD'), 'OK')
        os.remove(self.path)
        self.assertIn('No such file', self.root('ACL', 'LOAD'))
        self.assertIn('WRONGPASS', self.root('GET', 'app:1'))

        self.write(ROOT)
        self.node.signal(signal.SIGHUP)
        nodes.await_until('root is back', lambda: self.root('GET', 'app:1') == 'v')
        self.assertIn('WRONGPASS', self.alice('GET', 'app:1'))
        self.assertNotIn('toor', self.node.log())
        self.assertEqual(self.node.stop()[0], 0)

    def test_a_blocked_client_is_disconnected_when_its_user_is_removed(self) -> None:
        self.write(ROOT + 'user worker on nopass ~* +@all\n')
        self.node.start()
        with contextlib.closing(self.node.connect()) as worker:
            worker.call('AUTH', 'worker', 'any')
            worker.send(b'BLPOP jobs 0\r\n')
            nodes.await_until('it is blocked', lambda: 'blocked_clients:1' in self.root('INFO'))
            self.write(ROOT)
            self.node.signal(signal.SIGHUP)
            self.assertEqual(worker.read().word, 'NOAUTH')
            self.assertRaises(OSError, worker.read)
        self.assertIn('blocked_clients:0', self.root('INFO'))

    def test_users_keep_their_own_sessions_across_a_restart(self) -> None:
        self.write(ROOT + 'user alice on >secret ~app:* +@write\n')
        self.node.flags.append('--machine=rocksdb')
        self.node.start()
        write = ('SESSION', 'worker', '1', 'INCR', 'app:n')
        self.assertEqual((self.root(*write), self.alice(*write)), ('1', '2'))
        self.node.stop()
        self.node.start()
        self.assertEqual((self.alice(*write), self.root(*write)), ('2', '1'))

    def test_the_node_ends_while_it_reads_the_file(self) -> None:
        self.write(ROOT)
        self.node.start()
        self.write(ROOT + ''.join(f'user u{i} on >p{i} ~a\n' for i in range(15_000)))
        with contextlib.closing(self.node.connect()) as client:
            client.call('AUTH', 'root', 'toor')
            client.send(b'ACL LOAD\r\n' * 3)
            self.assertEqual(self.node.stop()[0], 0)

    def test_a_wrong_file_is_refused_before_anything_is_written(self) -> None:
        for text, why in (('user alice on secret\n', 'line 1: rule 2 of this user: unknown rule'),
                          ('', 'there is no user in it'), (None, 'No such file')):
            if text is None:
                os.remove(self.path)
            else:
                self.write(text)
            self.node.launch()
            self.assertEqual(self.node.process.wait(timeout=20), 2)
            self.assertTrue(self.node.log().startswith(f'node: --users: {self.path}: {why}'),
                            self.node.log())
            self.assertNotIn('secret', self.node.log())
            self.assertFalse(os.path.exists(f'{self.node.directory}/.local'))


if __name__ == '__main__':
    unittest.main()
