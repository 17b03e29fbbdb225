"""The rows of tools/examples/chat.cc, at hosts that keep them in memory and on disk."""

import contextlib
import json
import os
import pathlib
import subprocess
import unittest

from testing.api import hosts
from testing.process import ctl, nodes

CHAT = 'tools/examples/chat'
DISK, MEMORY = '--troupe.entity-store=disk', '--troupe.entity-store=memory'
LIMIT = '--troupe.entity-memory=16MiB'
POSTS = 150  # of long_text(); they are several times what a shard's write buffers hold


def make(test, *stores):
    cluster = hosts.make(test, '', len(stores), LIMIT, program=CHAT)
    for host, store in zip(cluster, stores):
        host.command.append(store)
    return cluster


def start(cluster):
    for host in cluster:
        host.start()
    for host in cluster:
        host.await_api()
    ctl.do(cluster[0], 'entities')  # waits for all shards
    return cluster


def long_text(number):
    return f'{number:09} ' * 1000


def try_post(host, text, room='tea'):
    return host.call(f'/room/{room}/post', {'author': 'ann', 'text': text})


def check(against, scratch, *wrapper):
    return subprocess.run([*wrapper, CHAT, f'--troupe.check-against={against}', DISK, LIMIT],
                          env={**os.environ, 'TMPDIR': scratch}, text=True, capture_output=True,
                          check=False)


def lead(host, room='tea'):
    """Only the leader's copy of a room answers requests."""
    shard = json.loads(ctl.do(host, 'entity', 'room', room))['shard']
    ctl.do(host, 'pause-moves')
    ctl.do(host, f'--group={shard}', 'transfer', str(host.number))


def tables_of(host):
    return list(pathlib.Path(host.directory).glob('data/entity-store/*/*.sst'))


def overwrite(table):
    with table.open('r+b') as file:
        file.write(b'?' * table.stat().st_size)


def truncate(table):
    os.truncate(table, 100)


class ChatTest(unittest.TestCase):
    def result(self, answer):
        self.assertEqual(answer[0], 200, answer)
        return answer[1]

    def history(self, host, room='tea', **bounds):
        return [(line['number'], line['text'])
                for line in self.result(host.call(f'/room/{room}/history', bounds))]

    def fill(self, host, first=1, last=POSTS):
        for number in range(first, last + 1):
            self.assertEqual(self.result(try_post(host, long_text(number))), number)

    def assert_has_all(self, host, last=POSTS):
        for newest in range(last, 0, -50):
            page = self.history(host, before=newest + 1)
            self.assertEqual([n for n, _ in page], list(range(newest, 0, -1))[:50])
            self.assertEqual([n for n, text in page if text != long_text(n)], [])

    def with_volume(self, path, size):
        """What precedes a command that gets a small volume of its own."""
        wrapper = ['unshare', '--map-root-user', '--mount', 'sh', '-c',
                   f'mount -t tmpfs -o size={size} tmpfs "$0" && exec "$@"', path]
        if subprocess.run([*wrapper, 'true'], check=False).returncode != 0:
            self.skipTest('this machine allows no namespace of mounts')
        return wrapper

    def test_posts_are_numbered_from_1_and_are_read_newest_first_and_watched_at_any_host(self):
        cluster = start(make(self, DISK, MEMORY, DISK))
        connection = self.enterContext(contextlib.closing(cluster[2].connect()))
        connection.request('GET', '/room/tea/history?limit=1', None,
                           {'Accept': 'text/event-stream'})
        events = (json.loads(line[6:]) for line in self.enterContext(connection.getresponse())
                  if line.startswith(b'data: '))
        self.assertEqual(next(events), [])
        for number, text in enumerate('abcd', 1):
            self.assertEqual(try_post(cluster[number % 3], text), (200, number))
            self.assertEqual(next(events), [{'number': number, 'author': 'ann', 'text': text}])
        self.assertEqual(try_post(cluster[0], 'e', 'cup'), (200, 1))
        for host in cluster:
            lead(host)
            self.assertEqual(self.history(host), [(4, 'd'), (3, 'c'), (2, 'b'), (1, 'a')])
            self.assertEqual(self.history(host, before=4, limit=2), [(3, 'c'), (2, 'b')])
            self.assertEqual(self.history(host, before=1), [])
        self.result(cluster[1].call('/room/tea/close_room', {}))
        self.assertEqual(next(events), [])
        self.assertEqual(try_post(cluster[1], 'f'), (200, 1))
        self.assertEqual(self.history(cluster[1], before=100), [(1, 'f')])

    def test_a_restart_changes_the_store_of_a_host_and_loses_nothing(self):
        on_disk, in_memory, other = start(make(self, DISK, MEMORY, DISK))
        self.fill(other, last=POSTS - 10)
        for host in on_disk, in_memory:
            ctl.do(host, 'snapshot', str(host.number))
        self.fill(other, first=POSTS - 9)
        for host, store in (on_disk, MEMORY), (in_memory, DISK):
            host.kill()
            host.command[-1] = store
            host.start().await_api()
            lead(host)
            self.assert_has_all(host)
        nodes.await_until('tables', lambda: tables_of(in_memory), 60)
        self.assertEqual(tables_of(on_disk), [])
        ctl.do(other, 'check')

    def test_a_replica_with_damaged_tables_gives_no_wrong_answer_and_repairs_itself(self):
        damaged, other, _ = start(make(self, DISK, MEMORY, DISK))
        posts = 3 * POSTS  # more than the block cache holds
        self.fill(other, last=posts)
        for damage in overwrite, truncate:
            lead(damaged)
            tables = nodes.await_until('tables', lambda: tables_of(damaged), 60)

            # A compaction may replace a table meanwhile.
            def is_discarded(damage=damage, database=tables[0].parent):
                for table in database.glob('*.sst'):
                    with contextlib.suppress(FileNotFoundError):
                        damage(table)
                self.assert_has_all(other, posts)
                ctl.run(other.raft_port, 'check')
                return not database.exists()
            nodes.await_until('the end of the damaged database', is_discarded, 120)
            lead(damaged)
            self.assert_has_all(damaged, posts)
        self.assertIn('the entities on disk have failed', damaged.log())
        ctl.do(other, 'check')
        ctl.do(other, 'health')

    def test_ctl_shows_rows_and_an_import_adds_them_once_and_only_to_their_own_room(self):
        source, = start(make(self, DISK))
        self.fill(source)
        self.result(try_post(source, 'exported', 'cup'))
        rows = json.loads(ctl.do(source, 'entity', 'room', 'tea'))['rows']['line']
        self.assertEqual((rows['count'], rows['first'][0]['row']['text']), (POSTS, long_text(1)))
        self.assertEqual(json.loads(ctl.do(source, '--json', 'entities'))['types'],
                         {'room': 2, 'room/row/line': POSTS + 1})
        file = f'{nodes.make_dir()}/export'
        ctl.do(source, 'entities', 'export', file)
        source.kill()

        target, = start(make(self, DISK))
        for text in 'a', 'b':
            self.result(try_post(target, text, 'cup'))
        code, _, said = ctl.run(target.raft_port, 'entities', 'import', file, timeout=50)
        self.assertEqual((code, 'entities freeze' in said), (ctl.REFUSED, True), said)
        ctl.do(target, 'entities', 'freeze')
        for imported in 1 + POSTS, 0:
            code, out, said = ctl.run(target.raft_port, '--json', 'entities', 'import', file,
                                      timeout=50)
            self.assertEqual(code, ctl.DEGRADED, said)
            counts = json.loads(out)
            self.assertEqual((counts['imported'], len(counts['differing_lines'])), (imported, 1))
        ctl.do(target, 'entities', 'thaw')
        self.assertEqual(self.history(target, 'cup'), [(2, 'b'), (1, 'a')])
        self.fill(target, POSTS + 1, POSTS + 1)
        self.assert_has_all(target, POSTS + 1)

    def test_a_backup_has_the_rows_and_a_check_on_disk_leaves_no_files(self):
        source, = start(make(self, DISK))
        self.fill(source)
        backup, scratch = f'{nodes.make_dir()}/backup', nodes.make_dir()
        ctl.do(source, 'backup', backup)
        for against in f'127.0.0.1:{source.raft_port}', backup:
            done = check(against, scratch)
            self.assertEqual((done.returncode, os.listdir(scratch)), (0, []), done)
        source.kill()
        target, = make(self, DISK)
        subprocess.run([nodes.CTL, 'restore', backup, f'{target.directory}/data',
                        f'1=127.0.0.1:{target.raft_port}'], check=True)
        target.start().await_api()
        self.assert_has_all(target)

    def test_all_files_of_a_host_and_of_ctl_are_private_whatever_the_umask(self):
        self.addCleanup(os.umask, os.umask(0))
        host, = start(make(self, DISK))
        self.fill(host)
        nodes.await_until('a table', lambda: tables_of(host), 60)
        copies = pathlib.Path(nodes.make_dir())
        ctl.do(host, 'backup', f'{copies}/backup')
        ctl.do(host, 'entities', 'export', f'{copies}/export')
        host.kill()
        subprocess.run([nodes.CTL, 'restore', copies / 'backup', copies / 'restored',
                        f'1=127.0.0.1:{host.raft_port}'], check=True)
        data = pathlib.Path(host.directory, 'data')
        created = data, *data.rglob('*'), *copies.rglob('*')
        self.assertEqual([str(path) for path in created if path.stat().st_mode & 0o077], [])

    def test_a_check_whose_own_disk_is_full_does_not_blame_the_program(self):
        backup, scratch = f'{nodes.make_dir()}/backup', nodes.make_dir()
        wrapper = self.with_volume(scratch, '4k')
        source, = start(make(self, MEMORY))
        self.fill(source, last=30)
        ctl.do(source, 'backup', backup)
        for against in f'127.0.0.1:{source.raft_port}', backup:
            done = check(against, scratch, *wrapper)
            self.assertEqual(done.returncode, 2, done)
            self.assertRegex(done.stdout, '^cannot check: .*on disk have failed')

    def test_a_program_without_rocksdb_refuses_the_disk(self):
        host, = hosts.make(self, 'entities', 1, DISK)
        self.assertEqual(host.start().end(), 2)
        self.assertIn('entities_on_disk.h', host.log())

    def test_a_nearly_full_disk_refuses_posts_and_allows_reading_and_erasing(self):
        cluster = small, other, _ = make(self, DISK, MEMORY, DISK)
        volume = f'{small.directory}/data/entity-store'
        os.makedirs(volume)
        small.command[:0] = self.with_volume(volume, '100m')
        start(cluster)
        self.fill(other)
        # Only the host's own namespace has the volume.
        filler = pathlib.Path(f'/proc/{small.process.pid}/root{volume}/filler')
        filler.write_bytes(bytes(50 << 20))

        def refusal():
            lead(small)
            answer = try_post(other, 'more')
            return answer[0] != 200 and answer
        status, error = nodes.await_until('a refusal', refusal, 60)
        self.assertEqual((status, error['may_have_taken_effect']), (507, False), error)
        self.assertEqual(error['error'], 'the disk of the entities is nearly full')
        nodes.await_until('a warning', lambda: 'the disk of the data is nearly full' in ctl.run(
            other.raft_port, 'health')[1], 60)
        self.assert_has_all(other)
        self.result(other.call('/room/tea/close_room', {}))
        self.assertEqual(self.history(other), [])
        filler.unlink()
        self.assertEqual(nodes.await_until(
            'a post', lambda: (answer := try_post(other, 'again'))[0] == 200 and answer[1], 60), 1)
        ctl.do(other, 'health')


if __name__ == '__main__':
    unittest.main()
