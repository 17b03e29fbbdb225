"""Strangers connect to the ports of a cluster under load, and send bytes or stay silent. All nodes
live on, there is no election, memory stays bounded, and the cluster is about as fast as before.

TROUPE_STRANGERS sets how many connections stay (200 of each kind), TROUPE_SEED the random bytes.
With TROUPE_TLS=1 the cluster has certificates."""

import contextlib
import itertools
import os
import random
import resource
import socket
import ssl
import statistics
import struct
import subprocess
import threading
import time
import unittest

from testing.process import certificates, ctl, links, load, nodes

STRANGERS = int(os.environ.get('TROUPE_STRANGERS', 200))
TLS = os.environ.get('TROUPE_TLS') == '1'
SEED = int(os.environ.get('TROUPE_SEED', time.time_ns() % 1_000_000))

MOST_GROWTH = (256 << 20) * nodes.ALLOWANCE
LEAST_SPEED = 0.8
ATTEMPTS = 4
HUGE = (1 << 32) - 1


def basp(operation, length=0):
    """Returns headers of CAF's protocol, without the payload that they announce. Each operation
    wants some of the three last numbers to be 0."""
    return [struct.pack('>BxxBIQQQ', operation, 0, length, *numbers)
            for numbers in itertools.product((0, 1), repeat=3)]


def tls_hello():
    """Returns what a client of TLS says first."""
    said = ssl.MemoryBIO()
    client = ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), said, server_hostname='node')
    with contextlib.suppress(ssl.SSLWantReadError):
        client.do_handshake()
    return said.read()


class StrangerTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        print(f'To repeat it: tools/bazel test //testing/process:stranger_test '
              f'--test_env=TROUPE_SEED={SEED} --test_env=TROUPE_STRANGERS={STRANGERS} '
              f'--test_env=TROUPE_TLS={TLS:d}', flush=True)
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))

    def setUp(self):
        self.dice = random.Random(SEED)
        self.tls = ()
        if TLS:
            files = certificates.make('node=127.0.0.1', 'operator')
            self.tls = certificates.flags(files, 'operator')
            self.nodes = nodes.three_nodes(
                self, *nodes.PATIENT, *certificates.flags(files),
                *certificates.flags(files, prefix='client_tls')[:2], tls=certificates.client(files))
        else:
            self.nodes = nodes.three_nodes(self, *nodes.PATIENT)
        self.leader = nodes.await_leader(self.nodes)
        self.load = load.Load('load', self.nodes, count=3)
        self.addCleanup(self.load.finish)
        nodes.await_until('the cluster is under load', lambda: self.writes() > 500)
        self.term = self.leader.status()['vote']['term']
        self.resident = [node.resident_bytes() for node in self.nodes]

    def writes(self):
        return sum(len(writer.acks) for writer in self.load.writers)

    def check(self, what):
        for node, resident in zip(self.nodes, self.resident):
            try:
                status = node.status()
            except OSError as error:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    node.process.wait(timeout=5)
                self.fail(f'{what}: {error}, exit code {node.process.poll()}\n{node.log()[-2000:]}')
            self.assertLess(node.resident_bytes() - resident, MOST_GROWTH, what)
            self.assertEqual(status['vote']['term'], self.term, f'{what}: an election')

    def check_to_the_end(self, what):
        """Checks that the cluster still serves, and that its clients got right answers."""
        before = self.writes()
        nodes.await_until('more writes', lambda: self.writes() > before + 100)
        self.check(what)
        self.load.finish()
        load.check_writes(self, self.nodes, self.load.writers)

    def say(self, what, *messages, to=None):
        """Sends each message to each port, on a connection of its own. Half of the connections stay
        open for a while."""
        for node in to or self.nodes:
            for port in node.raft_port, node.client_port:
                with contextlib.ExitStack() as held:
                    for number, message in enumerate(messages):
                        stranger = held.enter_context(socket.create_connection(('127.0.0.1', port)))
                        # The node may close the connection before it has read everything.
                        with contextlib.suppress(ConnectionError):
                            stranger.sendall(message)
                        if number % 2:
                            stranger.close()
                    self.check(f'{what}, port {port}')

    def test_handshakes_without_payload(self):
        # Operation 1 is the handshake of a client.
        for operation in range(8):
            self.say(f'operation {operation} without payload', *basp(operation))
        self.check_to_the_end('handshakes')

    def test_lengths_of_4_gib(self):
        headers = [*[struct.pack(form, HUGE) for form in ('<I', '>Q', '<Q')],
                   *[header for operation in range(8) for header in basp(operation, HUGE)],
                   b'*%d\r\n' % HUGE, b'*2\r\n$4\r\nECHO\r\n$%d\r\n' % HUGE]
        # One at a time: a node that believes them would take all memory of this machine.
        for header in headers:
            self.say(header, header + bytes(100), to=[self.leader])
        self.check_to_the_end('lengths')

    def test_random_bytes(self):
        for size in (1, 4, 32, 1000, 100_000):
            self.say(f'{size} random bytes', *[self.dice.randbytes(size) for _ in range(10)])
        self.check_to_the_end('random bytes')

    def test_other_protocols(self):
        hello = tls_hello()
        self.say('other protocols', hello, hello[:20], hello + hello, b'GET / HTTP/1.1\r\n\r\n',
                 b'SSH-2.0-OpenSSH_9.2\r\n', b'PING\r\n', *basp(1))
        self.check_to_the_end('other protocols')

    def test_handshakes_that_end_in_the_middle(self):
        port, link = self.proxy()
        said = link.line_to(self.leader).copy = bytearray()
        self.assertEqual(ctl.run(port, *self.tls, 'status', timeout=10)[0], ctl.DONE)
        whole = bytes(said)
        self.assertGreater(len(whole), 0)
        ends = sorted({*range(1, min(len(whole), 40)), *range(40, len(whole), 20)})
        self.say('the beginning of what ctl says', *[whole[:end] for end in ends])
        self.check_to_the_end('half handshakes')

    def proxy(self):
        """Returns a port that leads to the leader's raft port, and the link behind it."""
        network = links.Network(self)
        port = nodes.free_ports()
        network.add(self.leader, port, self.leader.raft_port)
        return port, network.link(self.leader)

    def test_large_answer_that_ctl_does_not_take(self):
        self.leader.call('SET', 'large', 'x' * (12 << 20))
        port, link = self.proxy()
        link.change(rate=64 << 10)
        self.assertNotEqual(ctl.run(port, *self.tls, 'get', 'large')[0], ctl.DONE)
        self.check_to_the_end('ctl that takes no answer')

    def test_speed_with_strangers_that_stay(self):
        self.leader.call('SET', 'large', 'x' * (1 << 20))
        # A machine that is busy with something else for a while spoils some attempts, not all.
        for _ in range(ATTEMPTS):
            before = self.speed()
            with Crowd(self.leader, self.dice):
                during = self.speed()
                self.check('strangers that stay')
            after = self.speed()
            print(f'writes in a second: {before:.0f}, {during:.0f} with strangers, {after:.0f}',
                  flush=True)
            if during >= LEAST_SPEED * min(before, after):
                break
        else:
            self.fail('the cluster is slower with strangers')
        self.check_to_the_end('strangers that left')

    def speed(self):
        """Returns the median of writes in a second, over three seconds."""
        rates = []
        for _ in range(12):
            start, count = time.monotonic(), self.writes()
            nodes.await_until('a quarter of a second', lambda: time.monotonic() > start + 0.25)
            rates.append((self.writes() - count) / (time.monotonic() - start))
        return statistics.median(rates)


class Crowd(threading.Thread):
    """Connections that say nothing, or a byte now and then, or ask for much and read nothing. Those
    that a node closes come again."""

    def __init__(self, node, dice):
        super().__init__(daemon=True)
        self._node = node
        self._ports = node.raft_port, node.client_port
        self._dice = dice
        self._over = threading.Event()
        self._idle = [None] * STRANGERS
        self._dripping = [None] * STRANGERS

    def __enter__(self):
        for group in self._idle, self._dripping:
            self._return(group)
        self.start()

    def __exit__(self, *_):
        self._over.set()
        self.join()
        for stranger in self._idle + self._dripping:
            if stranger:
                stranger.close()

    def run(self):
        with contextlib.closing(self._node.connect()) as lazy:
            lazy.send(b'GET large\r\n' * 2000)
            for number in itertools.count(1):
                if self._over.wait(0.25):
                    break
                # Not at once: this test must not be what keeps the machine busy.
                for group in (self._idle, self._dripping) if number % 8 == 0 else ():
                    self._return(group)
                for stranger in filter(None, self._dripping):
                    with contextlib.suppress(OSError):
                        stranger.send(self._dice.randbytes(1))

    def _return(self, group):
        """Connects those that are not connected."""
        for number, stranger in enumerate(group):
            if stranger is None or _is_closed(stranger):
                if stranger:
                    stranger.close()
                port = self._ports[number % len(self._ports)]
                with contextlib.suppress(OSError):
                    group[number] = socket.create_connection(('127.0.0.1', port), timeout=1)
                    group[number].setblocking(False)


def _is_closed(stranger):
    try:
        return not stranger.recv(1 << 10)
    except BlockingIOError:
        return False
    except OSError:
        return True


if __name__ == '__main__':
    unittest.main()
