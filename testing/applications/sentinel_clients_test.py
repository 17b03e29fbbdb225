"""Each client library writes again within 5 s after a fault of the node that it uses."""

import os
import shutil
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Callable

from testing.applications import npm_packages
from testing.process import links, nodes, programs

PROGRAMS = os.path.abspath('testing/applications/sentinel')
LIMIT_SECONDS = 5

Fault = Callable[[links.Network, list[nodes.Node]], None]


def kill_first(_network: links.Network, cluster: list[nodes.Node]) -> None:
    cluster[0].kill()


def stop_first(_network: links.Network, cluster: list[nodes.Node]) -> None:
    cluster[0].signal(signal.SIGSTOP)


def cut_off_first(network: links.Network, cluster: list[nodes.Node]) -> None:
    for other in cluster[1:]:
        network.link(cluster[0], other).cut()


class Faults(unittest.TestCase):
    """The tests of one client, whose program increments `n` for ever."""
    flags: tuple[str, ...] = ()

    def command(self) -> list[str]:
        raise NotImplementedError

    def start_cluster(self, leader_first: bool) -> tuple[links.Network, list[nodes.Node]]:
        """Returns the nodes in the order in which the client gets them as its Sentinels."""
        network, cluster = links.cluster(self, 3, *self.flags)
        for node in cluster:
            node.start()
        leader = nodes.await_leader(cluster)
        return network, sorted(cluster, key=lambda node: (node is leader) != leader_first)

    def start_client(self, cluster: list[nodes.Node]) -> programs.Program:
        ports = [str(node.client_port) for node in cluster]
        return programs.Program(self, *self.command(), *ports).start()

    def await_writes(self, client: programs.Program, healthy: nodes.Node) -> None:
        """Waits for two writes, because the first may have been sent earlier."""
        def count() -> int:
            time.sleep(0.02)
            return int(healthy.call('GET', 'n') or 0)
        before = count()
        try:
            nodes.await_until('the client writes', lambda: count() >= before + 2)
        except AssertionError:
            with open(f'{client.directory}/log', encoding='utf-8') as log:
                self.fail(f'the client writes nothing:\n{log.read()[-1000:]}')

    def check(self, fault: Fault, leader_first: bool = True) -> None:
        network, cluster = self.start_cluster(leader_first)
        client = self.start_client(cluster)
        self.await_writes(client, cluster[1])
        began = time.monotonic()
        fault(network, cluster)
        self.await_writes(client, cluster[1])
        seconds = time.monotonic() - began
        print(f'{self.id()}: {seconds:.1f} s', file=sys.stderr)
        self.assertLess(seconds, LIMIT_SECONDS)

    def test_a_killed_leader(self) -> None:
        self.check(kill_first)

    def test_a_hung_leader(self) -> None:
        self.check(stop_first)

    def test_a_cut_off_leader(self) -> None:
        self.check(cut_off_first)

    def test_a_first_sentinel_that_is_cut_off_later(self) -> None:
        self.check(cut_off_first, leader_first=False)

    def test_a_first_sentinel_that_is_cut_off_at_the_start(self) -> None:
        network, cluster = self.start_cluster(leader_first=False)
        cut_off_first(network, cluster)
        # This is not timed, because most of the time is the start of the client's runtime.
        self.await_writes(self.start_client(cluster), cluster[1])


class Jedis(Faults):

    def setUp(self) -> None:
        if 'JEDIS_CLASSPATH' not in os.environ:
            self.skipTest('Debian has no Jedis: give --test_env=JEDIS_CLASSPATH=...')

    def command(self) -> list[str]:
        return ['java', '-cp', os.environ['JEDIS_CLASSPATH'], f'{PROGRAMS}/WithJedis.java']


class RedisPy(Faults):

    def command(self) -> list[str]:
        return [sys.executable, f'{PROGRAMS}/with_redis_py.py']


class RedisRb(Faults):

    def command(self) -> list[str]:
        return ['ruby', f'{PROGRAMS}/with_redis_rb.rb']


class Predis(Faults):

    def command(self) -> list[str]:
        return ['php', f'{PROGRAMS}/with_predis.php']


class RedisPm(Faults):

    def command(self) -> list[str]:
        return ['perl', f'{PROGRAMS}/with_redis_pm.pl']


class GoRedis(Faults):

    @classmethod
    def setUpClass(cls) -> None:
        cls.directory = nodes.make_dir()
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        debian = {'GO111MODULE': 'off', 'GOPATH': '/usr/share/gocode', 'GOCACHE': cls.directory}
        subprocess.run(['go', 'build', '-o', 'client', f'{PROGRAMS}/with_go_redis.go'],
                       cwd=cls.directory, env={**os.environ, **debian}, timeout=600, check=True)

    def command(self) -> list[str]:
        return [f'{self.directory}/client']


class Ioredis(Faults):
    library = 'ioredis'

    @classmethod
    def setUpClass(cls) -> None:
        cls.directory = nodes.make_dir()
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        cls.node_js = npm_packages.install(cls.directory)

    def command(self) -> list[str]:
        return [self.node_js, f'{self.directory}/sentinel_clients.js', self.library]


class Glide(Ioredis):
    library = 'glide'
    flags = ('--followers_as_replicas',)


class Iovalkey(Ioredis):
    library = 'iovalkey'


class NodeRedis(Ioredis):
    library = 'node-redis'


del Faults  # It has no client.

if __name__ == '__main__':
    unittest.main()
