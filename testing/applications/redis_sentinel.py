"""A real Redis with two replicas and three Sentinels, as on three machines with one of each."""

import contextlib
import os
import unittest
from typing import Any, Self

import redis

from testing.process import nodes, redis_server

# Within the election timeouts of nodes.TIMING.
_DOWN_AFTER_MS = 500


class _Process(nodes.Node):

    def __init__(self, test: unittest.TestCase, name: str, settings: str) -> None:
        super().__init__([], nodes.free_ports())
        test.addCleanup(self.discard)
        # The program's name decides what it is.
        self.program = f'{self.directory}/{name}'
        os.symlink(redis_server._REDIS, self.program)  # pylint: disable=protected-access
        self.flags = [f'{self.directory}/settings']
        with open(self.flags[0], 'w', encoding='utf-8') as file:
            file.write(f'bind 127.0.0.1\nport {self.client_port}\ndir {self.directory}\n{settings}')
        self.client = redis.Redis(self.host, self.client_port, socket_timeout=20)

    def await_ready(self) -> Self:
        def answers() -> bool:
            with contextlib.suppress(redis.ConnectionError):
                return self.client.ping()
            return False
        nodes.await_until('Redis answers', answers, 60)
        return self


class Machine:
    """A Redis and a Sentinel, which end and start together, as they do in a node."""

    def __init__(self, test: unittest.TestCase, master: 'Machine | None') -> None:
        # Like a node, it syncs before it answers. A replica gets its copy without the usual delay.
        self.redis = _Process(test, 'redis-server', 'appendonly yes\nappendfsync always\nsave ""\n'
                              'repl-diskless-sync-delay 0\n')
        self.client_port = self.redis.client_port
        self.sentinel = _Process(
            test, 'redis-sentinel',
            f'sentinel monitor mymaster 127.0.0.1 {(master or self).client_port} 2\n'
            f'sentinel down-after-milliseconds mymaster {_DOWN_AFTER_MS}\n'
            # After a split vote, Sentinels wait twice as long; the default is three minutes.
            'sentinel failover-timeout mymaster 2000\n')
        self.start(master)

    def start(self, master: 'Machine | None') -> None:
        # A former master would take writes, and lose them, until a Sentinel corrects it.
        if master:
            self.redis.flags[1:] = ['--replicaof', '127.0.0.1', str(master.client_port)]
        self.redis.start()
        self.sentinel.start()

    def kill(self) -> None:
        self.redis.kill()
        self.sentinel.kill()

    def stop(self) -> None:
        self.redis.stop()
        self.sentinel.stop()

    def view(self) -> Any:
        return self.sentinel.client.sentinel_master('mymaster')


class Cluster:

    def __init__(self, test: unittest.TestCase) -> None:
        first = Machine(test, None)
        self.members = [first, Machine(test, first), Machine(test, first)]
        self.sentinels = [member.sentinel.client_port for member in self.members]
        self.direct = [None] * 3  # A replica takes no writes.

    def leader(self, members: list[Machine]) -> Machine | None:
        named = {member.view()['port'] for member in members}
        return next((member for member in members if named == {member.client_port}
                     and member.redis.client.info('replication')['role'] == 'master'), None)

    def restart(self, member: Machine, leader: Machine) -> None:
        member.start(leader)

    def is_whole(self) -> bool:
        master = self.leader(self.members)
        return master is not None and all(self._is_ready(each, master) for each in self.members)

    def _is_ready(self, member: Machine, master: Machine) -> bool:
        sentinel = member.sentinel.client
        known = sentinel.sentinel_slaves('mymaster') + sentinel.sentinel_sentinels('mymaster')
        link = member.redis.client.info('replication')
        return (member.view()['flags'] == 'master'
                and [each['flags'] for each in known] == ['slave'] * 2 + ['sentinel'] * 2
                and (member is master or (link.get('master_port'), link.get('master_link_status'))
                     == (master.client_port, 'up')))
