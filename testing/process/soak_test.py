"""Three nodes on disks of 1 GB, whose clients write the same keys over and over, as fast as they
can, with values from 10 B to 10 MB. The log would fill such a disk in seconds. The nodes must never
refuse a write for want of room, and need no more disk and memory after an hour than after some
minutes.

The test needs root, so it runs by hand. TROUPE_MINUTES sets how long it takes (60)."""

import os
import random
import statistics
import threading
import time
import unittest

from testing.process import disks, nodes, resp

MINUTES = float(os.environ.get('TROUPE_MINUTES', 60))
SAMPLE_SECONDS = 5

# Each key has values of one size. All keys together are the state: 26 MB.
SIZES = [round(10 ** (1 + 6 * n / 29)) for n in range(30)]
# What README.md promises: this, and three times the state.
FIXED_ROOM = 650 << 20

RANDOM_BYTES = os.urandom(2 * max(SIZES))


class Writer(threading.Thread):
    """Overwrites random keys at one node after the other."""

    def __init__(self, cluster, over, seed):
        super().__init__(daemon=True)
        self._cluster = cluster
        self._over = over
        self._chance = random.Random(seed)
        self.written = 0  # bytes
        self.refusals = {}  # the first word of an error: how often it came

    def run(self):
        connection = None
        while not self._over.is_set():
            try:
                connection = connection or self._chance.choice(self._cluster).connect()
                self._write(connection)
            except resp.Error as error:
                self._refused(error.word)
            except OSError as error:
                self._refused(type(error).__name__)
                connection = None

    def _refused(self, why):
        self.refusals[why] = self.refusals.get(why, 0) + 1
        nodes.pause()

    def _write(self, connection):
        key = self._chance.randrange(len(SIZES))
        first = self._chance.randrange(max(SIZES))
        connection.call('SET', f'key-{key}', RANDOM_BYTES[first:first + SIZES[key]])
        self.written += SIZES[key]


class SoakTest(unittest.TestCase):

    def test_disks_that_are_overwritten_for_long_never_fill(self):
        places = [disks.Disk(self) for _ in range(3)]
        cluster = nodes.several_nodes(self, 3, directories=[disk.path for disk in places])
        over = threading.Event()
        writers = [Writer(cluster, over, seed) for seed in range(4)]
        for writer in writers:
            writer.start()
        room, memory = self._watch(cluster, places, writers)
        over.set()
        for writer in writers:
            writer.join()

        refusals = [writer.refusals for writer in writers]
        self.assertFalse([r for r in refusals if 'READONLY' in r], refusals)
        self.assertLess(max(room), FIXED_ROOM + 3 * sum(SIZES))
        self.assertGreater(sum(w.written for w in writers), 10 * (1 << 30) * min(1, MINUTES / 60))
        quarter = len(memory) // 4
        self.assertLess(statistics.median(memory[-quarter:]),
                        1.2 * statistics.median(memory[quarter:2 * quarter]))

    def _watch(self, cluster, places, writers):
        """Returns the most room and the most memory that a node takes, sample by sample."""
        room, memory = [], []
        end = time.monotonic() + 60 * MINUTES
        while time.monotonic() < end:
            time.sleep(SAMPLE_SECONDS)
            room.append(max(disk.used() for disk in places))
            memory.append(max(node.resident_bytes() for node in cluster))
            if len(room) % 12 == 0:
                print(f'{len(room) * SAMPLE_SECONDS} s: '
                      f'{sum(w.written for w in writers) >> 20} MiB written, '
                      f'at most {max(room) >> 20} MiB of disk, '
                      f'{memory[-1] >> 20} MiB of memory, '
                      f'refused: {[w.refusals for w in writers]}', flush=True)
        return room, memory


if __name__ == '__main__':
    unittest.main()
