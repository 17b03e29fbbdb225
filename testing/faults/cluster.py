"""Five real nodes, each with a network namespace and a wall clock of its own."""

import contextlib
import itertools
import os
import pathlib
from collections.abc import Iterable, Iterator

from testing.process import clocks, ctl, nodes, partitions

HOSTS = (1, 2, 3, 4, 5)
# How long a step may take that needs well under a second on an idle machine.
DEADLINE_SECONDS = 60 * nodes.ALLOWANCE

_CLIENT_PORT = 6371
# A node refuses commands before a fault ends, and one that was away for long needs a snapshot.
_FLAGS = (*nodes.TIMING, '--retry_timeout=1s', '--snapshot_after_entries=100', '--keep_entries=20',
          '--insecure_raft_port')


def _raft_address(host: int) -> str:
    return f'{partitions.address(host)}:7101'


def _members(hosts: Iterable[int]) -> list[str]:
    return [f'{host}={_raft_address(host)}' for host in hosts]


def _node(host: int, program: str) -> nodes.Node:
    address = partitions.address(host)
    node = nodes.Node([f'--id={host}', f'--cluster={",".join(_members(HOSTS))}',
                       f'--client_address={address}:{_CLIENT_PORT}', '--protected_mode=false',
                       *_FLAGS], _CLIENT_PORT)
    node.host = address
    node.program = program
    node.wrapper = ('ip', 'netns', 'exec', f'host{host}', *clocks.wrapper(),
                    f'TROUPE_MUTANT={os.environ.get("TROUPE_MUTANT", "")}')
    clocks.set_offset(node, 0)
    return node


class Cluster:
    """Its methods raise AssertionError when the nodes do not do what they must."""

    def __init__(self, router: partitions.Router, program: str, logs: pathlib.Path) -> None:
        self.router = router
        self.nodes = {host: _node(host, program) for host in HOSTS}
        self.voters = list(HOSTS)
        self._logs = logs
        self._running: set[int] = set()

    def start(self, hosts: Iterable[int]) -> None:
        launched = []
        for host in hosts:
            launched.append(self.nodes[host].launch())
            self._running.add(host)
        for node in launched:
            node.await_ready()

    def kill(self, hosts: Iterable[int]) -> None:
        """Also saves the logs, which the next start overwrites."""
        killed = self._running.intersection(hosts)
        self._running -= killed
        for host in killed:
            self.nodes[host].kill()
            with open(self._logs / f'node{host}.log', 'a', encoding='utf-8') as file:
                file.write(self.nodes[host].log())

    def check_running(self) -> None:
        for host in self._running:
            if (code := self.nodes[host].process.poll()) is not None:
                raise AssertionError(f'node {host} exited by itself, with {code}')

    def await_leader(self) -> int:
        def leader() -> int | None:
            self.check_running()
            return next((host for host in self.voters
                         if self.nodes[host].status()['role'] == 'leader'), None)
        return nodes.await_until('a leader', leader, DEADLINE_SECONDS)

    def set_voters(self, voters: list[int], retain: bool) -> None:
        """Asks one node after the other until the change is done. With `retain`, former voters
        become learners."""
        hosts = itertools.cycle(self.voters + voters)
        said = b''

        def is_done() -> bool:
            nonlocal said
            done = ctl.pipe(f'--node={_raft_address(next(hosts))}', '--timeout=2s',
                            f'--retain={str(retain).lower()}', 'set-voters', *_members(voters))
            said = done.stderr
            return done.returncode == ctl.DONE
        try:
            nodes.await_until(f'the voters are {voters}', is_done, DEADLINE_SECONDS)
        except AssertionError as error:
            raise AssertionError(f'{error}: {said.decode()}') from None
        self.voters = voters


@contextlib.contextmanager
def running(program: str, logs: pathlib.Path) -> Iterator[Cluster]:
    """Needs partitions.enter(). Afterwards only the nodes' logs are left, in the folder `logs`."""
    with contextlib.closing(partitions.Router(len(HOSTS))) as router:
        cluster = Cluster(router, program, logs)
        try:
            cluster.start(HOSTS)
            yield cluster
            cluster.check_running()
        finally:
            cluster.kill(HOSTS)
            for node in cluster.nodes.values():
                node.discard()
