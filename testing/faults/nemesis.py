"""Causes the faults, in rounds. Each random choice depends on the seed alone."""

import collections
import concurrent.futures
import contextlib
import random
import signal
import time
from collections.abc import Callable, Iterator

from testing.faults.cluster import HOSTS, Cluster
from testing.process import clocks, partitions

# In the order in which they begin within a round. They end in the opposite one, so a membership
# change is awaited when nothing hinders it any more.
FAULTS = ('membership change', 'clock jump', 'partition', 'pause', 'kill')
# These may accompany another fault.
_COMPANIONS = FAULTS[:3]
_SHAPES = (partitions.halves, partitions.bridge, partitions.ring, partitions.unheard,
           partitions.deaf, partitions.isolated)


class Nemesis:
    """Each fault is a context manager. It takes all hosts, and hits the first ones."""

    def __init__(self, cluster: Cluster, seed: int, log: Callable[[str], None]) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self._cluster = cluster
        self._rng = random.Random(seed)
        self._log = log
        self._upcoming: list[str] = []

    def run_round(self) -> None:
        """Causes one or two faults, for longer than an election takes, and ends them. The first
        len(FAULTS) rounds have every kind."""
        self._upcoming = self._upcoming or self._rng.sample(FAULTS, len(FAULTS))
        chosen = {self._upcoming.pop()}
        if self._rng.random() < 0.5:
            chosen.add(self._rng.choice(_COMPANIONS))
        leader = self._cluster.await_leader()
        self._log(f'node {leader} leads')
        faults = dict(zip(FAULTS, (self._change_members, self._jump_clocks, self._partition,
                                   self._pause, self._kill)))
        with contextlib.ExitStack() as stack:
            for name in sorted(chosen, key=FAULTS.index):
                stack.enter_context(faults[name](self._shuffled_hosts(leader)))
            time.sleep(self._rng.uniform(1, 3))
        self.counts.update(chosen)

    def _shuffled_hosts(self, leader: int) -> list[int]:
        hosts = self._rng.sample(HOSTS, len(HOSTS))
        if self._rng.random() < 0.6:
            hosts.sort(key=lambda host: host != leader)
        return hosts

    def _victims(self, hosts: list[int]) -> list[int]:
        return hosts[:self._rng.choice((1, 1, 2, 3, len(hosts)))]

    @contextlib.contextmanager
    def _change_members(self, _: list[int]) -> Iterator[None]:
        voters = self._cluster.voters
        while voters == self._cluster.voters:
            voters = sorted(self._rng.sample(HOSTS, self._rng.randint(3, len(HOSTS))))
        retain = self._rng.random() < 0.5
        self._log(f'change the voters to {voters}' + (', retaining learners' if retain else ''))
        with concurrent.futures.ThreadPoolExecutor() as executor:
            change = executor.submit(self._cluster.set_voters, voters, retain)
            yield
            change.result()
        self._log(f'the voters are {voters}')

    @contextlib.contextmanager
    def _jump_clocks(self, hosts: list[int]) -> Iterator[None]:
        """The clocks stay wrong, so that nodes also start with them."""
        for host in self._victims(hosts):
            offset = self._rng.choice((-1, 1)) * self._rng.choice((1, 10, 600, 86400))
            clocks.set_offset(self._cluster.nodes[host], offset)
            self._log(f'set the clock of node {host} to {offset:+} s')
        yield

    @contextlib.contextmanager
    def _partition(self, hosts: list[int]) -> Iterator[None]:
        shape = self._rng.choice(_SHAPES)
        self._cluster.router.cut(shape(hosts))
        self._log(f'partition: {shape.__name__} of {hosts}')
        yield
        self._cluster.router.cut(())
        self._log('heal the partition')

    @contextlib.contextmanager
    def _pause(self, hosts: list[int]) -> Iterator[None]:
        victims = self._victims(hosts)
        self._cluster.check_running()
        for host in victims:
            self._cluster.nodes[host].signal(signal.SIGSTOP)
        self._log(f'pause {victims}')
        yield
        for host in victims:
            self._cluster.nodes[host].signal(signal.SIGCONT)
        self._log(f'resume {victims}')

    @contextlib.contextmanager
    def _kill(self, hosts: list[int]) -> Iterator[None]:
        victims = self._victims(hosts)
        self._cluster.check_running()
        self._cluster.kill(victims)
        self._log(f'kill {victims}')
        yield
        self._cluster.start(victims)
        self._log(f'restart {victims}')
