"""`record PROGRAMS OUT.tar.xz` stores data directories that the programs of a release write.

PROGRAMS is a directory with its `node` and `ctl`, and the programs of this folder. Each data
directory has a snapshot and later entries, and its process was killed. `replies.json` has what the
node replied to QUESTIONS."""

import json
import os
import pathlib
import subprocess
import sys
import tarfile
from typing import Sequence

from testing.process import nodes

Words = tuple[object, ...]

YEAR_2200 = 7258118400
BEFORE_SNAPSHOT: Sequence[Words] = (
    ('MSET', 'text', 'a', 'deleted', 'b', 'empty', '', 'runs', 0), ('SET', 'long', 'abc' * 6000),
    ('SET', 'dated', 'c', 'EXAT', YEAR_2200), ('SET', 'expired', 'd', 'PX', 1),
    ('HSET', 'hash', 'f', 1, 'g', 2), ('RPUSH', 'list', *range(2000)), ('SADD', 'set', 'x', 'y'),
    ('ZADD', 'sorted', 1.5, 'x', 2, 'y'), ('EXPIREAT', 'sorted', YEAR_2200),
    ('XADD', 'stream', '1-1', 'f', 'v'), ('XGROUP', 'CREATE', 'stream', 'readers', 0),
    ('PFADD', 'distinct', 'x', 'y'), ('GEOADD', 'places', 13.4, 52.5, 'x'),
    ('HSET', 'fields', 'early', 1, 'late', 2, 'expired', 3),
    ('HEXPIREAT', 'fields', YEAR_2200, 'FIELDS', 1, 'early'),
    ('HPEXPIRE', 'fields', 1, 'FIELDS', 1, 'expired'),
    ('SESSION', 'early', 1, 'INCR', 'count'))
AFTER_SNAPSHOT: Sequence[Words] = (
    ('APPEND', 'text', 'z'), ('DEL', 'deleted'), ('APPEND', 'long', 'z'), ('SET', 'late', 'e'),
    ('HINCRBY', 'hash', 'f', 5), ('LPOP', 'list'), ('SADD', 'set', 'z'),
    ('ZINCRBY', 'sorted', 1, 'x'), ('XADD', 'stream', '2-1', 'f', 'w'),
    ('XREADGROUP', 'GROUP', 'readers', 'ann', 'COUNT', 1, 'STREAMS', 'stream', '>'),
    ('EVAL', 'return redis.call("SET", KEYS[1], "f")', 1, 'scripted'),
    ('HEXPIREAT', 'fields', YEAR_2200 + 1, 'FIELDS', 1, 'late'),
    ('SESSION', 'late', 1, 'INCR', 'count'))
QUESTIONS: Sequence[Words] = (
    ('SESSION', 'early', 1, 'INCR', 'count'), ('SESSION', 'late', 1, 'INCR', 'count'),
    ('MGET', 'text', 'deleted', 'empty', 'long', 'dated', 'expired', 'late', 'scripted', 'count'),
    ('EXPIRETIME', 'dated'), ('EXPIRETIME', 'sorted'), ('HMGET', 'hash', 'f', 'g'),
    ('LRANGE', 'list', 0, -1), ('SORT', 'set', 'ALPHA'), ('ZRANGE', 'sorted', 0, -1, 'WITHSCORES'),
    ('XRANGE', 'stream', '-', '+'), ('XPENDING', 'stream', 'readers'), ('PFCOUNT', 'distinct'),
    ('HEXPIRETIME', 'fields', 'FIELDS', 3, 'early', 'late', 'expired'),
    ('GEOHASH', 'places', 'x'), ('ZRANK', 'sorted', 'y', 'WITHSCORE'), ('DBSIZE',))
# Each directory of the archive, with the command that writes it.
DIRECTORIES = {
    'host': ('ledger', 'write-host'), 'actor': ('depot', 'write-actor'),
    'entities': ('parking', 'write'), 'parcels': ('parcels', 'write'), 'hotel': ('hotel', 'write'),
    'hotel-on-disk': ('hotel', '--troupe.entity-store=disk', 'write')}


def replies(node: nodes.Node, commands: Sequence[Words]) -> list[tuple[Words, object]]:
    return [(words, node.call(*words)) for words in commands]


def new_node(programs: str, *flags: str) -> nodes.Node:
    raft, port = nodes.free_ports(), nodes.free_ports()
    node = nodes.Node([f'--raft_address=127.0.0.1:{raft}', f'--client_address=127.0.0.1:{port}',
                       *flags], port)
    node.program, node.raft_port = f'{programs}/node', raft
    return node


def kill_and_store(node: nodes.Node, questions: Sequence[Words], name: str,
                   archive: tarfile.TarFile) -> None:
    answered = replies(node, questions)
    founding_id = node.status()['founding_id']
    pathlib.Path(node.data_dir(), 'founding_id.json').write_text(json.dumps(founding_id))
    node.kill()
    pathlib.Path(node.data_dir(), 'replies.json').write_text(json.dumps(answered), 'ascii')
    archive.add(node.data_dir(), name, filter=stored)


def record_node(programs: str, machine: str, archive: tarfile.TarFile) -> None:
    node = new_node(programs, f'--machine={machine}')
    address = f'127.0.0.1:{node.raft_port}'
    # A node links files into its snapshot only while it has another member.
    learner = new_node(programs, '--id=2', f'--join={address}', '--voter=false')
    ctl = [f'{programs}/ctl', f'--node={address}']
    try:
        nodes.allow_joins(node.start()).call('SET', 'text', 'first')
        learner.start()
        nodes.await_until('it has joined', lambda: learner.status()['applied_index'] > 0)
        replies(node, BEFORE_SNAPSHOT)
        subprocess.run([*ctl, 'snapshot', '1'], check=True)
        subprocess.run([*ctl, 'remove', '2'], check=True)
        replies(node, AFTER_SNAPSHOT)
        kill_and_store(node, QUESTIONS, machine, archive)
    finally:
        node.discard()
        learner.discard()


def run(program: str, directory: str, port: int, *arguments: str) -> None:
    subprocess.run([program, f'--troupe.data-dir={directory}',
                    f'--troupe.address=127.0.0.1:{port}', *arguments], check=True)


def record_program(program: str, arguments: Sequence[str], name: str,
                   archive: tarfile.TarFile) -> None:
    directory = nodes.make_dir()
    run(program, directory, nodes.free_ports(), *arguments)
    archive.add(directory, name, filter=stored)


def record_torn_host(depot: str, archive: tarfile.TarFile) -> None:
    """Tears the last write as a power cut does, so that the release marks it in the journal."""
    directory, port = nodes.make_dir(), nodes.free_ports()
    run(depot, directory, port, 'write')
    journal = pathlib.Path(directory, 'journal')
    journal.write_bytes(journal.read_bytes().replace(b'~' * 4096, bytes(4096)))
    run(depot, directory, port, 'restart')
    archive.add(directory, 'depot', filter=stored)


def stored(file: tarfile.TarInfo) -> tarfile.TarInfo | None:
    """Leaves out what describes the computer: owners, and RocksDB's large diagnostic log."""
    file.uid = file.gid = 0
    file.uname = file.gname = ''
    return None if os.path.basename(file.name).startswith('LOG') else file


def record(programs: str, out: str) -> None:
    with tarfile.open(out, 'w:xz') as archive:
        for machine in 'memory', 'rocksdb':
            record_node(programs, machine, archive)
        for name, (program, *arguments) in DIRECTORIES.items():
            record_program(f'{programs}/{program}', arguments, name, archive)
        record_torn_host(f'{programs}/depot', archive)


if __name__ == '__main__':
    record(os.path.abspath(sys.argv[1]), sys.argv[2])
