"""A host whose surroundings change or fail while it runs."""
import contextlib
import http.client
import os
import pathlib
import re
import resource
import signal
import socket
import unittest
import urllib.request

from testing.api import hosts
from testing.process import nodes


def await_service(host):
    """Until run_until_stopped has its handlers. A start already has one for SIGTERM."""
    def handles_sigint():
        status = pathlib.Path(f'/proc/{host.process.pid}/status').read_text('ascii')
        return int(re.search(r'SigCgt:\s*(\w+)', status)[1], 16) >> (signal.SIGINT - 1) & 1
    nodes.await_until('the handler of SIGINT', handles_sigint, 120)


def has_ipv6():
    with contextlib.suppress(OSError), socket.create_server(('::1', 0), family=socket.AF_INET6):
        return True
    return False


def with_fake_resolver(host, *variables):
    host.command[1:1] = ['LD_PRELOAD=' + os.path.abspath('tools/node/libfake_resolver.so'),
                         'FAKE_HOST_NAME=db', f'FAKE_DNS_ERROR={socket.EAI_NONAME}', *variables]
    return host


class LimitsTest(unittest.TestCase):

    @unittest.skipIf(nodes.ALLOWANCE != 1, 'a sanitizer needs more address space than any limit')
    def test_the_limit_of_the_entities_follows_that_of_the_process(self):
        pages = f'127.0.0.1:{nodes.free_ports()}'
        host, = hosts.start(self, 'entities', 1, f'--troupe.http-address={pages}')
        await_service(host)

        def limit():
            with urllib.request.urlopen(f'http://{pages}/metrics') as response:
                found = re.search(rb'\ntroupe_maxmemory_bytes\S* (\S+)', response.read())
            return float(found[1]) if found else 0
        first = nodes.await_until('the first limit', limit, 60)
        soft, hard = resource.prlimit(host.process.pid, resource.RLIMIT_DATA)
        resource.prlimit(host.process.pid, resource.RLIMIT_DATA, (int(first * 3 * 0.9), hard))
        nodes.await_until('the lower limit', lambda: round(limit() / first, 2) == 0.9, 60)
        resource.prlimit(host.process.pid, resource.RLIMIT_DATA, (soft, hard))
        nodes.await_until('the first limit again', lambda: limit() == first, 60)

    def test_after_sigterm_it_serves_on_and_each_response_ends_its_connection(self):
        host, = hosts.start(self, 'slow_to_stop', 1)
        await_service(host)
        connection = self.enterContext(contextlib.closing(host.connect()))

        def is_kept_alive():
            self.assertEqual(hosts.call_over(connection, '/shelf/put')[0], 200)
            return connection.sock is not None
        self.assertTrue(is_kept_alive())
        host.process.terminate()
        nodes.await_until('the end of the connection', lambda: not is_kept_alive())
        self.assertFalse(is_kept_alive())
        self.assertEqual(host.end(), 0)

    def test_a_peer_whose_name_gets_no_answer_is_reached_once_it_has_called(self):
        for kind, path in ('actor', '/shelf/put'), ('entities', '/shelf/a/put'):
            port = nodes.free_ports(3)
            cluster = f'1=db1.test:{port},2=db2.silent:{port + 1},3=db3.silent:{port + 2}'
            three = [with_fake_resolver(hosts.Host(
                self, kind, i + 1, port + i, f'--troupe.cluster={cluster}',
                f'--troupe.listen=127.0.0.1:{port + i}')).start() for i in range(3)]
            # These two learn of each other from the first.
            nodes.await_until('both hints', lambda: 'connected to node 3' in three[1].log()
                              and 'connected to node 2' in three[2].log(), 60)
            for host in three:
                host.await_api()
                self.assertEqual(host.call(path)[0], 200)
            for host in three:
                host.kill()

    def test_each_port_listens_on_all_addresses_of_its_name_that_the_machine_has(self):
        port, own = nodes.free_ports(3), ['127.0.0.1', '127.0.0.2'] + ['::1'] * has_ipv6()
        host = hosts.Host(self, 'actor', 1, port, f'--troupe.address=several:{port}',
                          f'--troupe.http-address=several:{port + 1}',
                          f'--troupe.api-address=several:{port + 2}')
        with_fake_resolver(host, 'FAKE_ADDRESSES=203.0.113.1 ::1 127.0.0.1 127.0.0.1 127.0.0.2')
        await_service(host.start())
        for ip in own:
            socket.create_connection((ip, port), 60).close()
            for number, path in (port + 1, '/healthz'), (port + 2, '/openapi.json'):
                with contextlib.closing(http.client.HTTPConnection(ip, number, 60)) as connection:
                    connection.request('GET', path)
                    self.assertEqual(connection.getresponse().status, 200)

    def test_without_tokens_the_api_leaves_out_the_addresses_beyond_loopback(self):
        port = nodes.free_ports()
        host, = hosts.make(self, 'actor', 1, f'--troupe.api-address=several:{port}')
        self.assertEqual(with_fake_resolver(host, 'FAKE_ADDRESSES=0.0.0.0').start().end(), 2)
        self.assertIn('must be a loopback address', host.log())
        if not has_ipv6():
            self.skipTest('the machine has no IPv6')
        host, = hosts.make(self, 'actor', 1, f'--troupe.api-address=several:{port}')
        await_service(with_fake_resolver(host, 'FAKE_ADDRESSES=0.0.0.0 ::1').start())
        socket.create_connection(('::1', port), 60).close()
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ('127.0.0.1', port))

    def assert_stops_during_lookup(self, host):
        await_service(with_fake_resolver(host).start())
        nodes.await_until('a lookup', lambda: 'no answer for' in host.log(), 60)
        host.process.terminate()
        self.assertEqual(host.end(), 0)

    def test_a_host_stops_while_it_looks_up_a_peer(self):
        port = nodes.free_ports()
        self.assert_stops_during_lookup(hosts.Host(
            self, 'groups', 1, port, f'--troupe.cluster=1=127.0.0.1:{port},2=db2.silent:1'))

    def test_a_host_stops_while_it_looks_up_the_names_of_join(self):
        port = nodes.free_ports(2)
        join = f'--troupe.join=127.0.0.1:{port},127.0.0.1:{port + 1}'
        both = [hosts.Host(self, 'groups', 1, port + i, join, '--troupe.expect-hosts=2',
                           f'--troupe.address=127.0.0.1:{port + i}').start() for i in range(2)]
        for host in both:
            await_service(host)
        for host in both:
            host.kill()
        # The founder may be its own planner, and then looks for no other host.
        host, = (host for host in both if 'founds a new cluster' not in host.log())
        host.command[host.command.index(join)] = '--troupe.join=db1.silent:1,db2.silent:1'
        self.assert_stops_during_lookup(host)


if __name__ == '__main__':
    unittest.main()
