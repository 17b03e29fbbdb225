"""Lets the disk of a node fail, stall, or be full (failing_disk.cc)."""

import contextlib
import fcntl
import os
import pathlib
from collections.abc import Iterator

from testing.process import nodes

_PRELOADED = os.path.abspath('testing/process/libfailing_disk.so')


class Disk:

    def __init__(self, node: nodes.Node) -> None:
        """`node` is not started yet. Its syncs fail while the file `fails` exists, and its
        log gets no more space while `full` does."""
        self.fails = pathlib.Path(node.directory, 'fails')
        self.full = pathlib.Path(node.directory, 'full')
        self._gate = pathlib.Path(node.directory, 'gate')
        self._gate.touch()
        node.wrapper = ('env', f'LD_PRELOAD={_PRELOADED}', f'FAILING_DISK={self.fails}',
                        f'STALLED_DISK={self._gate}', f'FULL_DISK={self.full}')

    @contextlib.contextmanager
    def stalled(self) -> Iterator[None]:
        """Syncs end after this context."""
        with self._gate.open() as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield
