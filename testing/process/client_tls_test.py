"""Redis clients with TLS: --client_tls_cert, --client_tls_key and --client_tls_ca."""

import contextlib
import socket
import ssl
import subprocess
import unittest

from testing.process import certificates, nodes, resp


class ClientTlsTest(unittest.TestCase):

    def setUp(self) -> None:
        self.files = certificates.make('node=127.0.0.1', 'app')
        self.node = nodes.one_node(self)

    def start(self, *, for_all: bool = True) -> None:
        """Starts the node. If it is not for all, clients need a certificate."""
        cert, key, authority = certificates.flags(self.files, prefix='client_tls')
        self.node.flags += [cert, key] if for_all else [cert, key, authority]
        self.node.tls = certificates.client(self.files, '' if for_all else 'app')
        self.node.start()

    def cli(self, *words: str) -> str:
        return subprocess.run(['redis-cli', '-h', '127.0.0.1', '-p', str(self.node.client_port),
                               *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              check=False, timeout=30, text=True).stdout.strip()

    def test_redis_cli_talks_with_tls(self) -> None:
        self.start()
        tls = ('--tls', '--cacert', f'{self.files}/authority.crt')
        self.assertEqual(self.cli(*tls, 'SET', 'k', 'v'), 'OK')
        self.assertEqual(self.cli(*tls, 'GET', 'k'), 'v')

    def test_who_speaks_another_protocol_is_refused_with_a_reason(self) -> None:
        self.start()
        with self.assertRaises(OSError):
            resp.Connection(self.node.client_port).call('SET', 'k', 'plain')
        self.node.await_said('refused a Redis client from 127.0.0.1: ')
        self.assertIsNone(self.node.call('GET', 'k'))
        plain = nodes.one_node(self)
        plain.start()
        with self.assertRaises(OSError):
            resp.Connection(plain.client_port, tls=self.node.tls)
        plain.await_said('refused a Redis client from 127.0.0.1: the other side speaks TLS')

    def test_clients_may_need_a_certificate(self) -> None:
        self.start(for_all=False)
        self.assertEqual(self.node.call('SET', 'k', 'v'), 'OK')
        stranger = certificates.make('app')
        for context in (certificates.client(self.files), self.shows(stranger)):
            # In TLS 1.3 a client learns of it only when it reads.
            with self.assertRaises(OSError):
                resp.Connection(self.node.client_port, tls=context).call('SET', 'k', 'stolen')
        self.node.await_said('refused a Redis client from 127.0.0.1: ')
        self.assertEqual(self.node.call('GET', 'k'), 'v')

    def shows(self, directory: str) -> ssl.SSLContext:
        """Returns how a client connects that shows a certificate of another authority."""
        context = certificates.client(self.files)
        context.load_cert_chain(f'{directory}/app.crt', f'{directory}/app.key')
        return context

    def test_large_values_and_pipelines_arrive_whole(self) -> None:
        self.start()
        client = self.node.connect()
        self.addCleanup(client.close)
        value = 'x' * (8 << 20)
        replies = client.pipeline([('SET', 'large', value), *[('INCR', 'n')] * 5000,
                                   ('GET', 'large'), ('GET', 'n')])
        self.assertEqual(replies, ['OK', *range(1, 5001), value, '5000'])

    def test_a_client_that_says_goodbye_hears_it_back(self) -> None:
        self.start()
        # Python reports the end of a connection as an error unless TLS has announced it.
        with socket.create_connection(('127.0.0.1', self.node.client_port), timeout=20) as plain, \
                self.node.tls.wrap_socket(plain, server_hostname='127.0.0.1') as client:
            client.sendall(b'QUIT\r\n')
            said = b''.join(iter(lambda: client.recv(100), b''))
        self.assertEqual(said, b'+OK\r\n')

    def test_commands_that_arrive_with_close_notify_are_run(self) -> None:
        self.start()
        with socket.create_connection(('127.0.0.1', self.node.client_port), timeout=20) as plain, \
                self.node.tls.wrap_socket(plain, server_hostname='127.0.0.1') as client:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)  # one packet for all
            # The last write has to wait for the read, so it is proposed after the connection ended.
            client.sendall(b'INCR n\r\nREAD stale GET n\r\nINCR n\r\n')
            with contextlib.suppress(OSError):
                client.unwrap()
        nodes.await_until('both writes happen', lambda: self.node.call('GET', 'n') == '2')

    def test_new_certificates_are_used_without_a_restart(self) -> None:
        self.start()
        newer = certificates.make('node=127.0.0.1')
        certificates.replace(self.files, newer, 'node.key', 'node.crt')
        self.node.tls = certificates.client(newer)

        def is_let_in() -> bool:
            try:
                return self.node.call('SET', 'k', 'v') == 'OK'
            except ssl.SSLError:
                return False
        nodes.await_until('the new certificate is shown', is_let_in)

    def test_wrong_files_are_refused_at_the_start(self) -> None:
        cert, key, authority = certificates.flags(self.files, prefix='client_tls')
        for flags, why in (([cert], '--client_tls_key: is missing'),
                           ([authority], '--client_tls_cert: is missing'),
                           ([cert, key.replace('node', 'app')], 'the key does not match')):
            node = nodes.one_node(self)
            node.flags += flags
            node.launch()
            self.assertEqual(node.process.wait(timeout=20), 2)
            node.await_said(why)


if __name__ == '__main__':
    unittest.main()
