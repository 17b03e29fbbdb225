"""Other programs fill a node's disk for good. The log has more than the state, so the node makes
room by itself, and takes writes again.

The test needs root, so it runs by hand."""

import functools
import os
import unittest

from testing.process import disks, nodes, resp

VALUE = os.urandom(1 << 20)


class FullDiskTest(unittest.TestCase):

    def test_a_node_makes_room_from_its_own_log(self) -> None:
        disk = disks.Disk(self, size=512 << 20)
        node = nodes.one_node(self, disk.path).start()
        self._overwrite(node, times=150)
        disk.fill()
        with self.assertRaisesRegex(resp.Error, 'READONLY'):
            self._overwrite(node, times=200)
        for _ in range(200):
            nodes.await_until('a write', lambda: self._takes_writes(node))

    def test_keys_that_expire_make_room(self) -> None:
        node = nodes.one_node(self, disks.Disk(self, size=340 << 20).path).start()
        with self.assertRaisesRegex(resp.Error, 'READONLY'):
            for number in range(400):
                node.call('SET', number, VALUE, 'EX', 20)
        nodes.await_until('all keys are gone', lambda: node.call('DBSIZE') == 0, seconds=60)
        nodes.await_until('a write', lambda: self._takes_writes(node), seconds=120)

    def test_the_log_leaves_room_for_rocksdb(self) -> None:
        node = nodes.one_node(self, disks.Disk(self, size=440 << 20).path)
        node.flags.append('--machine=rocksdb')
        node.start()
        for number in range(600):
            nodes.await_until('a write', functools.partial(self._takes_writes, node, number % 20),
                              seconds=60)

    def _overwrite(self, node: nodes.Node, times: int) -> None:
        for number in range(times):
            node.call('SET', f'key-{number % 5}', VALUE)

    def _takes_writes(self, node: nodes.Node, key: int = 0) -> bool:
        try:
            node.call('SET', f'key-{key}', VALUE)
            return True
        except resp.Error as error:
            self.assertEqual(error.word, 'READONLY')
            return False


if __name__ == '__main__':
    unittest.main()
