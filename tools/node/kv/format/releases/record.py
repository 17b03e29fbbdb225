"""`record PROGRAMS OUT.tar.xz [ROUNDS [SEED]]` stores the log and the state of a release.

PROGRAMS is a directory with its `node` and `ctl`. The archive has a data directory with the whole
log and a snapshot of its end. Most replies are kept by sessions, so they are part of the state."""

import os
import subprocess
import sys
import tarfile
import time
from typing import Sequence

from testing.process import nodes, resp
from testing.process.commands import bits, chance, hashes, keys, lists, sets, sorted_sets, strings

TYPES = (strings, strings, hashes, lists, sets, sorted_sets, bits, keys)


class Rounds(chance.Chance):
    """Changes to other keys now and then, so that later commands do not hide earlier results."""

    number_of_round = 0

    def key(self) -> str:
        return f'key{self.number_of_round // 25}{self.below(6)}'

    def command(self) -> chance.Words:
        while True:
            words: chance.Words = self.one_of(*self.one_of(*TYPES).commands(self))
            if words[0] not in ('MULTI', 'EXEC', 'DISCARD', 'COMMAND'):
                return words

    def addition(self) -> chance.Words:
        """Returns a command that Redis lacks, or whose result depends on the time or the log."""
        key, value = self.key(), self.value()
        words: chance.Words = self.one_of(
            ('CAS', key, 'NIL', value), ('CAS', key, 'a', value), ('DELIFEQ', key, 'a'),
            ('SET', key, value, 'IFEQ', 'a', 'GET'), ('SET', key, value, 'PX', 1 + self.below(9)),
            ('PEXPIRE', key, self.below(9)), ('GETEX', key, 'PX', 3), ('LOGINDEX',), ('TIME',),
            ('RANDOMKEY',), ('SPOP', key, 2), ('SRANDMEMBER', key, -3), ('OBJECT', 'IDLETIME', key),
            ('ZRANGE', key, '[a', '+', 'BYLEX'), ('INCRBYFLOAT', key, '1000.1'), ('SESSION', 'NEW'))
        return words

    def pipeline(self) -> list[chance.Words]:
        self.number_of_round += 1
        some = self.some(lambda: self.addition() if self.below(5) == 0 else self.command(), 8)
        name = f's{self.number_of_round}'
        if self.below(3) == 0:
            watch = [('WATCH', self.key()), self.command()] * self.below(2)
            return [*watch, ('MULTI',), *some, ('SESSION', name, 1, 'EXEC')]
        if self.below(2) == 0:
            return [('SESSION', f'{name}.{i}', 1, *words) for i, words in enumerate(some)]
        return some


def send(client: resp.Connection, commands: Sequence[chance.Words]) -> None:
    """Sends a pipeline, and waits for its replies, which may be any bytes."""
    client.send(b''.join(map(resp.encode, commands)))
    for _ in commands:
        client.read_bytes()


def limits(client: resp.Connection) -> None:
    """Runs into the limits on replies, which decide what a release applies."""
    pipelines: Sequence[Sequence[chance.Words]] = (
            [('SETRANGE', 'large', 3_000_000, 'x'), ('SETRANGE', 'medium', 70_000, 'x'),
             ('RPUSH', 'long', *['x' * 1000] * 6000), ('SADD', 'members', *range(300))],
            [('SESSION', 'long', 1, 'GETDEL', 'medium'), ('SESSION', 'pop', 1, 'LPOP', 'long', 99)],
            [('MULTI',), ('INCR', 'n'), ('GET', 'large'), ('GET', 'large'), ('GETDEL', 'medium'),
             ('LPOP', 'long', 5000), ('SRANDMEMBER', 'members', -10**9), ('SPOP', 'members', 5),
             ('EXEC',)],
            [('MULTI',), ('LRANGE', 'long', 0, -1), ('LPOP', 'long'), ('EXEC',)],
            [('GET', 'large'), ('INCR', 'n'), ('SETRANGE', 'large', 5_000_000, 'y'), ('INCR', 'n')],
            [('COPY', 'long', 'copy', 'REPLACE')] * 3, [('DEL', 'large', 'long', 'copy')])
    for commands in pipelines:
        send(client, commands)


def record(programs: str, out: str, rounds: int, seed: int) -> None:
    raft, port = nodes.free_ports(), nodes.free_ports()
    node = nodes.Node([f'--raft_address=127.0.0.1:{raft}', f'--client_address=127.0.0.1:{port}',
                       '--keep_entries=1000000000', '--snapshot_after_entries=0'], port)
    node.program = f'{programs}/node'
    try:
        node.start().call('MSET', 'flushed', 1, 'too', 2)
        client, blocked, rng = node.connect(), node.connect(), Rounds(seed)
        client.call('FLUSHALL')
        blocked.send(resp.encode(('BLPOP', 'queue', 0)) + resp.encode(('BLPOP', 'empty', 0)))
        for _ in range(rounds):
            for words in rng.pipeline() if rng.below(4) == 0 else ():
                send(client, [words])
            send(client, rng.pipeline())
        send(client, [('RPUSH', 'queue', 'job')])
        limits(client)
        time.sleep(1)
        subprocess.run([f'{programs}/ctl', f'--node=127.0.0.1:{raft}', 'snapshot', '1'],
                       check=True)
        node.kill()
        with tarfile.open(out, 'w:xz') as archive:
            for name in 'identity', 'vote', 'log', 'snapshots':
                archive.add(f'{node.data_dir()}/{name}', name)
    finally:
        node.discard()


if __name__ == '__main__':
    PROGRAMS, OUT, *NUMBERS = sys.argv[1:]
    record(os.path.abspath(PROGRAMS), OUT, *[*map(int, NUMBERS), *(2000, 1)[len(NUMBERS):]])
