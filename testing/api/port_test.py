"""Who may use the API port, and what it does with HTTP as clients send it."""

import contextlib
import email.utils
import http.client
import pathlib
import re
import socket
import ssl
import subprocess
import time
import unittest

from testing.api import hosts
from testing.process import nodes

PUT = b'POST /shelf/put HTTP/1.1\r\n'
FIRST, SECOND = 'first-0123456789', 'second-0123456789'


def statuses_until_closed(connection):
    with connection.makefile('rb') as stream:
        return [int(status) for status in re.findall(rb'HTTP/1.1 (\d+)', stream.read())]


def await_readiness(pages, status, words):
    def says_so():
        with contextlib.suppress(ConnectionError), contextlib.closing(
                http.client.HTTPConnection(pages, timeout=60)) as connection:
            connection.request('GET', '/readyz')
            response = connection.getresponse()
            return response.status == status and words in response.read().decode()
        return False
    nodes.await_until(f'{status} {words}', says_so, 60)


class PortTest(unittest.TestCase):

    def send(self, host, data):
        connection = self.enterContext(socket.create_connection(('127.0.0.1', host.api_port), 150))
        connection.sendall(data)
        return connection

    def test_a_wrong_option_ends_the_start(self):
        short = pathlib.Path(nodes.make_dir(), 'tokens')
        short.write_text('# ann\nsecret\n')
        for kind, flag, words in (
                ('entities', f'address=0.0.0.0:{nodes.free_ports()}', 'must be a loopback address'),
                ('actor', f'token-file={short}', 'line 2: a token has at least 16'),
                ('actor', f'tls-cert={short}', 'goes with api-tls-key'),
                ('vault', 'max-connections=1', 'no type of this program has `troupe::http_api`')):
            host, = hosts.make(self, kind, 1, '--troupe.api-' + flag)
            self.assertEqual(host.start().end(), 2)
            self.assertIn(words, host.log())
            self.assertNotIn('secret', host.log())

    def test_without_a_token_no_web_page_gets_through(self):
        host, = hosts.start(self, 'actor', 1)
        for headers, status in (({'Origin': 'http://site.example'}, 403), ({'Origin': 'null'}, 403),
                                ({'Sec-Fetch-Site': 'same-site'}, 403),
                                ({'Host': 'site.example'}, 421)):
            self.assertEqual(host.call('/shelf/put', **headers)[0], status, headers)
            self.assertEqual(host.call('/shelf/look', method='GET', **headers)[0], status, headers)
        browser = {'User-Agent': 'Mozilla/5.0', 'Accept-Language': 'en'}
        for headers, status in ((browser, 403), ({**browser, 'Sec-Fetch-Site': 'none'}, 200),
                                ({'User-Agent': 'Mozilla/5.0 PowerShell/7'}, 200)):
            self.assertEqual(host.call('/shelf/look', method='GET', **headers)[0], status, headers)
        self.assertEqual(host.call('/shelf/put', method='GET')[0], 405)
        self.assertEqual(host.call('/shelf/look', Host='localhost:1'), (200, 0))

    def start_with_tls(self, kind, *flags):
        folder = nodes.make_dir()
        subprocess.run(['actors/network/tls/make_certificates', folder, 'api=127.0.0.1'],
                       check=True)
        tokens = pathlib.Path(folder, 'tokens')
        tokens.write_text(f'# ann\r\n{FIRST}\r\n', 'utf-8-sig')
        host, = hosts.make(self, kind, 1, *flags, f'--troupe.api-token-file={tokens}',
                           f'--troupe.api-tls-cert={folder}/api.crt',
                           f'--troupe.api-tls-key={folder}/api.key')
        context = ssl.create_default_context(cafile=f'{folder}/authority.crt')
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        host.connect = lambda: http.client.HTTPSConnection('127.0.0.1', host.api_port,
                                                           context=context)
        host.start().await_api(Authorization='Bearer ' + FIRST)
        return host, tokens

    def test_requests_that_arrive_with_the_close_notify_are_answered(self):
        host, tokens = self.start_with_tls('actor')
        context = ssl.create_default_context(cafile=tokens.with_name('authority.crt'))
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        received, unsent = ssl.MemoryBIO(), ssl.MemoryBIO()
        session = context.wrap_bio(received, unsent, server_hostname='127.0.0.1')
        connection = self.send(host, b'')
        while not session.version():
            try:
                session.do_handshake()
            except ssl.SSLWantReadError:
                connection.sendall(unsent.read())
                received.write(connection.recv(65536))
        session.write((PUT + f'Authorization: Bearer {FIRST}\r\n\r\n'.encode()) * 2)
        self.assertRaises(ssl.SSLWantReadError, session.unwrap)
        connection.sendall(unsent.read())
        with connection.makefile('rb') as stream:
            received.write(stream.read())
        answers = b''
        with contextlib.suppress(ssl.SSLZeroReturnError):
            while more := session.read():
                answers += more
        self.assertEqual(answers.count(b'HTTP/1.1 200'), 2)

    def test_a_page_of_another_origin_cannot_write_through_a_proxy_that_adds_the_token(self):
        host, _ = self.start_with_tls('actor')
        proxy = {'Authorization': 'Bearer ' + FIRST, 'Host': 'shop.example',
                 'Content-Type': 'text/plain; application/json'}
        other = {'Origin': 'http://other.shop.example'}
        for headers, status in (
                (other, 403), ({'Origin': 'null'}, 403), ({'Origin': 'http://shop.example:1'}, 403),
                ({**other, 'Sec-Fetch-Site': 'same-site'}, 403),
                ({'Origin': 'http://shop.example', 'Sec-Fetch-Site': 'cross-site'}, 403),
                ({}, 200), ({'Origin': 'https://shop.example'}, 200),
                ({**other, 'Sec-Fetch-Site': 'same-origin'}, 200),  # the proxy has changed Host
                ({**other, 'Content-Type': 'application/json; charset=utf-8'}, 200)):
            self.assertEqual(host.call('/shelf/put', **{**proxy, **headers})[0], status, headers)
        self.assertEqual(host.call('/shelf/look', **proxy), (200, 4))
        self.assertEqual(host.call('/shelf/put', method='OPTIONS', **proxy, **other)[0], 405)

    def test_a_response_has_the_date(self):
        host, = hosts.start(self, 'actor', 1)
        with contextlib.closing(host.connect()) as connection:
            before = int(time.time()) - 1
            connection.request('POST', '/none')
            date = connection.getresponse().getheader('Date')
        self.assertIn(date, [email.utils.formatdate(second, usegmt=True)
                             for second in range(before, int(time.time()) + 1)])

    def test_tokens_change_while_it_serves_over_tls(self):
        host, tokens = self.start_with_tls('actor')

        def status_with(token):
            return host.call('/shelf/look', ' ' * 100_000 + '{}', Host='any.example',
                             Authorization='bearer ' + token)[0]

        self.assertEqual([status_with(t) for t in (FIRST, SECOND, '', '# ann')], [200] + [401] * 3)
        self.assertEqual(host.call('/openapi.json', method='GET')[0], 401)
        self.assertEqual(statuses_until_closed(self.send(host, PUT + b'\r\n')), [])
        tokens.write_text(SECOND)
        nodes.await_until('the new token', lambda: status_with(SECOND) == 200)
        tokens.write_text(f'short\n{FIRST}  # the shop\n{SECOND} mistyped')
        nodes.await_until('the valid line', lambda: status_with(FIRST) == 200, 60)
        self.assertEqual(status_with(SECOND), 401)
        nodes.await_until('the warning', lambda: 'api-token-file: line 1' in host.log(), 60)
        tokens.unlink()
        nodes.await_until('the end of all tokens', lambda: status_with(FIRST) == 503, 60)
        tokens.write_text('')
        nodes.await_until('the empty file', lambda: status_with(FIRST) == 401, 60)
        host.kill()
        host.start()
        nodes.await_until('the start without a token', lambda: 'API port listens' in host.log(
            ).partition('refuses every caller')[2], 60)
        self.assertEqual(status_with(SECOND), 401)
        tokens.write_text(FIRST)
        nodes.await_until('the next token', lambda: status_with(FIRST) == 200, 60)

    def test_a_host_with_data_starts_unready_with_a_bad_file_and_recovers(self):
        for kind, path in ('actor', '/shelf/put'), ('entities', '/shelf/a/put'):
            pages = f'127.0.0.1:{nodes.free_ports()}'
            host, tokens = self.start_with_tls(kind, f'--troupe.http-address={pages}')
            key = tokens.with_name('api.key')
            host.kill()
            good_key = key.read_bytes()
            key.write_text('no key')
            tokens.unlink()
            host.start()
            await_readiness(pages, 503, 'api-token-file: ')
            self.assertIn('lets no caller in', host.log())
            tokens.write_text(FIRST)
            await_readiness(pages, 503, 'api-tls-cert: ')
            self.assertRaises(OSError, host.call, path, Authorization='Bearer ' + FIRST)
            self.assertEqual(statuses_until_closed(self.send(host, PUT + b'\r\n')), [])
            key.write_bytes(good_key)
            await_readiness(pages, 200, '')
            self.assertEqual(host.call(path, Authorization='Bearer ' + FIRST), (200, 1))
            host.kill()
            tokens.write_text(FIRST + '\nshort')
            host.start()
            await_readiness(pages, 503, 'api-token-file: line 2')
            self.assertEqual(host.call(path, Authorization='Bearer ' + FIRST)[0], 503)
            host.kill()

    def test_takes_chunks_expect_and_pipelined_requests(self):
        host, = hosts.start(self, 'actor', 1)
        self.assertEqual(host.call('/shelf/put', iter([b'{"cou', b'nt": 10}'])), (200, 10))
        connection = self.send(host, PUT + b'Expect: 100-continue\r\nContent-Length: 2\r\n\r\n')
        self.assertEqual(connection.recv(100), b'HTTP/1.1 100 Continue\r\n\r\n')
        connection.sendall(b'{}\r\n' + (PUT + b'\r\n') * 3)
        connection.shutdown(socket.SHUT_WR)
        self.assertEqual(statuses_until_closed(connection), [200] * 4)
        self.assertEqual(host.call('/shelf/look'), (200, 14))

    def test_a_request_past_a_limit_or_without_a_clear_end_is_the_last_of_its_connection(self):
        host, = hosts.start(self, 'actor', 1)
        slow = self.send(host, PUT + b'Content-Length: 2\r\n\r\n{')
        chunked = b'Transfer-Encoding: chunked\r\n'
        for rest, status in ((b'Content-Length: 1048577\r\n\r\n', 413),
                             (chunked + b'\r\n100001\r\n', 413),
                             (chunked + b'\r\n1;' + b'x' * 100_000, 431),
                             (chunked + b'Content-Length: 5\r\n\r\n0\r\n\r\n', 400),
                             (b'Content-Length: 0\r\nContent-Length: 2\r\n\r\n{}', 400),
                             (b'Transfer-Encoding: gzip\r\n\r\n', 400),
                             (b'Content-Encoding: gzip\r\n\r\n', 415)):
            connection = self.send(host, PUT + rest + PUT + b'\r\n')
            self.assertEqual(statuses_until_closed(connection), [status], rest[:80])
        old = self.send(host, b'POST /shelf/put HTTP/1.0\r\n\r\n{}')
        self.assertEqual(statuses_until_closed(old), [411])
        self.assertEqual(host.call('/shelf/put', ' ' * (8 << 20))[0], 413)
        self.assertEqual(host.call('/shelf/look', '{}'.ljust(1 << 20)), (200, 0))
        self.assertEqual(statuses_until_closed(slow), [408])

    def test_slow_clients_give_way_but_no_request_that_is_under_way(self):
        host, other = hosts.make(self, 'actor', 2, '--troupe.api-max-connections=3')
        host.start().await_api()
        waiting = self.send(host, PUT + b'Connection: close\r\n\r\n')
        host.await_api()
        slow = [self.send(host, PUT) for _ in range(5)]
        self.assertIn(b' 503 ', slow[0].recv(100))
        host.await_api()
        other.start()
        self.assertEqual(statuses_until_closed(waiting), [200])


if __name__ == '__main__':
    unittest.main()
