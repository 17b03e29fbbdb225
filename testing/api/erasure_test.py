"""An erased room of tools/examples/chat.cc leaves all files of its hosts."""

import pathlib
import unittest

from testing.api import hosts
from testing.process import ctl, nodes

ROOM, POST = 'room-5d27c0e1', 'my diagnosis is 4c1e9b7a'


def files_with_room(host):
    def has_room(path):
        try:
            content = path.read_bytes()
        except (FileNotFoundError, IsADirectoryError):
            return False
        return POST.encode() in content or ROOM.encode() in content
    return [path.name for path in pathlib.Path(host.directory, 'data').rglob('*') if has_room(path)]


class ErasureTest(unittest.TestCase):
    def start_and_erase_a_room(self, *flags):
        cluster = hosts.make(self, '', 3, *flags, program='tools/examples/chat')
        for host in cluster:
            host.start()
        for host in cluster:
            host.await_api()
        ctl.do(cluster[0], 'entities')  # waits for all shards
        for room, text in ('tea', 'this one stays'), (ROOM, POST):
            self.must(cluster[0], f'/room/{room}/post', {'author': 'ann', 'text': text})
        for host in cluster:
            nodes.await_until('it has the post', lambda host=host: files_with_room(host), 60)
        self.must(cluster[0], f'/room/{ROOM}/close_room', {})
        return cluster

    def must(self, host, path, body):
        """Each request of this test may be repeated."""
        return nodes.await_until(path, lambda: (answer := host.call(path, body))[0] == 200
                                 and answer, 60)[1]

    def test_ctl_snapshot_removes_it_at_once_also_from_the_disk_store(self):
        cluster = self.start_and_erase_a_room('--troupe.entity-store=disk')
        for host in cluster:
            # A follower without a leader would not know of the erasure.
            nodes.await_until('the room is gone', lambda host=host: ctl.run(
                host.raft_port, 'snapshot', str(host.number), timeout=30)[0] == ctl.DONE
                and not files_with_room(host), 120)
        for host in cluster:
            host.kill()
        for host in cluster:
            host.start()
        cluster[0].await_api()
        self.assertIn('this one stays', str(self.must(cluster[0], '/room/tea/history', {})))

    def test_it_leaves_by_itself(self):
        for host in self.start_and_erase_a_room('--troupe.erase-within=16s'):
            nodes.await_until('the room is gone', lambda host=host: not files_with_room(host), 120)


if __name__ == '__main__':
    unittest.main()
