"""Hosts of a test's own, each a network namespace, and what lies between them: a router that may
let packets through in one direction only, and tells nobody of those that it drops."""

import itertools
import os
import subprocess
import sys
import unittest
from collections.abc import Iterable

from testing.process import nodes

_ROUTER = ('unshare', '--net', '--mount')
# Without root, the kernel may allow it in a user namespace.
_AS_USER = (*_ROUTER, '--user', '--map-root-user')
# `ip netns` keeps its files in /run.
_BEGIN = ('sh', '-ec', 'mount -t tmpfs none /run; ip link set lo up; '
          'echo 1 >/proc/sys/net/ipv4/ip_forward; exec "$@"', 'sh')

# From one host to another; hosts count from 1.
Way = tuple[int, int]
Cut = set[Way]


def both(pairs: Iterable[Way]) -> Cut:
    return {way for a, b in pairs if a != b for way in ((a, b), (b, a))}


def halves(hosts: list[int]) -> Cut:
    middle = len(hosts) // 2
    return both(itertools.product(hosts[:middle], hosts[middle:]))


def bridge(hosts: list[int]) -> Cut:
    """Only the first host reaches both halves of the others."""
    return halves(hosts[1:])


def ring(hosts: list[int]) -> Cut:
    """Each host reaches the one before and the one behind it."""
    count = len(hosts)
    return both([(hosts[i], hosts[(i + k) % count])
                 for i in range(count) for k in range(2, count - 1)])


def unheard(hosts: list[int]) -> Cut:
    """Nobody hears the first host, and it hears all others."""
    return {(hosts[0], other) for other in hosts[1:]}


def deaf(hosts: list[int]) -> Cut:
    return {(b, a) for a, b in unheard(hosts)}


def isolated(hosts: list[int]) -> Cut:
    return unheard(hosts) | deaf(hosts)


def enter() -> None:
    """Starts this program again, inside a network namespace of its own: it is the router. Call it
    first. Where the kernel allows none, hosts() skips the test."""
    if 'TROUPE_ROUTER' in os.environ:
        return
    for command in _ROUTER, _AS_USER:
        if subprocess.run([*command, *_BEGIN, 'true'], capture_output=True,
                          check=False).returncode == 0:
            os.environ['TROUPE_ROUTER'] = '1'
            os.execvp(command[0], [*command, *_BEGIN, sys.executable, *sys.argv])


def _ip(*lines: str) -> None:
    subprocess.run(['ip', '-batch', '-'], input='\n'.join(lines), text=True, check=True)


def address(host: int) -> str:
    return f'10.0.{host}.2'


class Router:

    def __init__(self, count: int) -> None:
        if 'TROUPE_ROUTER' not in os.environ:
            raise unittest.SkipTest('the kernel allows no network namespaces here')
        self._cut: set[Way] = set()
        self._hosts = range(1, count + 1)
        for host in self._hosts:
            self._add(host)

    def _add(self, host: int) -> None:
        name, cable, gateway = f'host{host}', f'cable{host}', f'10.0.{host}.1'
        _ip(f'netns add {name}',
            f'link add {cable} type veth peer name eth0 netns {name}',
            f'addr add {gateway}/24 dev {cable}', f'link set {cable} up')
        for line in ('link set lo up', f'addr add {address(host)}/24 dev eth0', 'link set eth0 up',
                     f'route add default via {gateway}'):
            subprocess.run(['ip', '-n', name, *line.split()], check=True)

    def cut(self, ways: Iterable[Way]) -> None:
        """Drops all packets that go these ways, and no others."""
        wanted = set(ways)
        lines = [f'rule {verb} from {address(a)} to {address(b)} blackhole'
                 for verb, changed in (('add', wanted - self._cut), ('del', self._cut - wanted))
                 for a, b in changed]
        if lines:
            _ip(*lines)
        self._cut = wanted

    def close(self) -> None:
        self.cut(())
        for host in self._hosts:
            _ip(f'link del cable{host}', f'netns del host{host}')


def cluster(test: unittest.TestCase, count: int,
            timing: tuple[str, ...] = nodes.TIMING) -> tuple[Router, list[nodes.Node]]:
    """Returns started nodes with a leader, each on a host of its own."""
    router = Router(count)
    test.addCleanup(router.close)
    members = ','.join(f'{i}={address(i)}:7101' for i in range(1, count + 1))
    found = []
    for i in range(1, count + 1):
        node = nodes.Node([f'--id={i}', f'--cluster={members}', '--insecure_raft_port',
                           f'--client_address={address(i)}:6371', '--protected_mode=false',
                           *timing], 6371)
        node.host = address(i)
        node.wrapper = ('ip', 'netns', 'exec', f'host{i}')
        test.addCleanup(node.discard)
        found.append(node.start())
    nodes.await_leader(found)
    return router, found
