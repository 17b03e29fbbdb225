"""A node at which clients need no password serves only its own machine."""

import pathlib
import socket
import subprocess
import unittest

from testing.process import nodes, partitions

INSIDE = ('ip', 'netns', 'exec', 'host1')
OWN_ADDRESS = partitions.address(1)


def say(*words, host=OWN_ADDRESS, wrapper=()):
    return subprocess.run([*wrapper, 'redis-cli', '-h', host, '-p', '6371', *words],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60,
                          check=False).stdout.strip()


def greeting(port=6371):
    """Sends nothing, since a close with unread bytes would be a reset."""
    with socket.create_connection((OWN_ADDRESS, port), 60) as connection:
        return connection.recv(1000).decode()


class ProtectedModeTest(unittest.TestCase):

    def setUp(self):
        self.addCleanup(partitions.Router(1).close)

    def start(self, *flags):
        node = nodes.Node(['--client_address=0.0.0.0:6371', '--sentinel_port=26371', *flags], 6371)
        node.wrapper = INSIDE
        self.addCleanup(node.discard)
        return node.start()

    def test_without_users_only_its_own_machine_is_served(self):
        node = self.start()
        self.assertIn('PROTECTED MODE', node.log())
        self.assertEqual(say('PING', host='127.0.0.1', wrapper=INSIDE), 'PONG')
        self.assertNotEqual(say('PING'), 'PONG')
        for port in 6371, 26371:
            self.assertRegex(greeting(port), '^-DENIED .*--users')

    def test_the_operator_may_switch_it_off(self):
        self.start('--protected_mode=false')
        self.assertEqual(say('PING'), 'PONG')

    def test_it_lasts_while_the_default_user_needs_no_password(self):
        users = pathlib.Path(nodes.make_dir(), 'users')
        users.write_text('user default on nopass +@all')
        self.start(f'--users={users}')
        self.assertRegex(greeting(), '^-DENIED')
        users.write_text('user default on >secret +@all')
        self.assertEqual(say('ACL', 'LOAD', host='127.0.0.1', wrapper=INSIDE), 'OK')
        self.assertEqual(say('--no-auth-warning', '-a', 'secret', 'PING'), 'PONG')

    def test_a_certificate_counts_as_a_password(self):
        folder = nodes.make_dir()
        subprocess.run(['actors/network/tls/make_certificates', folder, f'n={OWN_ADDRESS}'],
                       check=True)
        cert, key, authority = (f'{folder}/{name}' for name in ('n.crt', 'n.key', 'authority.crt'))
        own = f'--client_tls_cert={cert}', f'--client_tls_key={key}'
        ping = '--tls', '--cacert', authority, '--cert', cert, '--key', key, 'PING'
        node = self.start(*own)
        self.assertNotEqual(say(*ping), 'PONG')
        node.await_said('the node is in protected mode')
        node.kill()
        self.start(*own, f'--client_tls_ca={authority}')
        self.assertEqual(say(*ping), 'PONG')


if __name__ == '__main__':
    partitions.enter()
    unittest.main()
