"""Networks that are long, slow or cut: TCP proxies on loopback, between the nodes of a test.

    network, cluster = links.cluster(test, 3)      # not started yet
    network.link(cluster[0], cluster[1]).change(delay=0.25, rate=1e6)

Nodes see each other at the addresses of proxies. A link belongs to two nodes, whichever of them
connects, so a test need not know how nodes use their connections.
"""

import asyncio
import collections
import contextlib
import math
import os
import socket
import struct
import threading
import time
import unittest
from collections.abc import Coroutine
from typing import Any

from testing.process import nodes

_MOST_AT_ONCE = 256 << 10
# A line that is full makes its senders wait when so much is queued, as a router's buffer does.
_QUEUE_SECONDS = 0.05
# What is on its way on a long line takes memory here. It is bounded as on a line with this rate.
_FASTEST = 200e6


class Line:
    """One direction of a link."""

    def __init__(self) -> None:
        self.delay = 0.0  # seconds
        self.rate = math.inf  # bytes a second, of all connections together
        self.is_cut = False
        self.carried = 0  # bytes
        self.copy: bytearray | None = None  # A test that wants a copy of all bytes puts one here.
        self._free_at = 0.0

    def portion(self) -> int:
        """Returns how many bytes one connection may send before it is another one's turn."""
        return int(min(_MOST_AT_ONCE, max(1 << 10, self.rate * _QUEUE_SECONDS / 4)))

    def most_under_way(self) -> float:
        """Returns how many bytes of one connection are here before its sender has to wait."""
        queue = 0 if self.rate == math.inf else _QUEUE_SECONDS
        return self.portion() + (queue + self.delay) * min(self.rate, _FASTEST)

    async def await_room(self) -> None:
        while (wait := self._free_at - time.monotonic() - _QUEUE_SECONDS) > 0:
            await asyncio.sleep(wait)

    def send(self, size: int) -> float:
        """Returns when the bytes reach the other end."""
        self._free_at = max(self._free_at, time.monotonic()) + size / self.rate
        self.carried += size
        return self._free_at + self.delay

    async def await_arrival(self, due: float) -> None:
        while (wait := due - time.monotonic()) > 0:
            await asyncio.sleep(wait)
        while self.is_cut:
            await asyncio.sleep(0.01)


class Link:
    """Two lines, one for each direction. Any thread may change them at any time."""

    def __init__(self, network: 'Network', ends: frozenset[nodes.Node | None]) -> None:
        self._lines = {end: Line() for end in ends}
        self.connections: set[asyncio.Task[None]] = set()
        self._network = network

    def line_to(self, end: nodes.Node | None) -> Line:
        return self._lines[end]

    def change(self, delay: float | None = None, rate: float | None = None) -> None:
        """Sets the delay of each direction in seconds, and its rate in bytes a second."""
        for line in self._lines.values():
            line.delay = line.delay if delay is None else delay
            line.rate = line.rate if rate is None else rate

    def cut(self) -> None:
        """Lets nothing through and tells nobody, not even of connections that end."""
        for line in self._lines.values():
            line.is_cut = True

    def mend(self) -> None:
        """Ends a cut. What was sent meanwhile arrives now, because TCP would have repeated it."""
        for line in self._lines.values():
            line.is_cut = False

    def close(self, most: int | None = None) -> None:
        """Closes all connections at both ends, or so many of them. New ones are possible."""
        async def close_them() -> None:
            for connection in list(self.connections)[:most]:
                connection.cancel()
        self._network.run(close_them())


class _Stream:
    """What one connection sends in one direction."""

    def __init__(self, source: socket.socket, target: socket.socket, line: Line) -> None:
        self._source, self._target, self._line = source, target, line
        self._under_way: collections.deque[tuple[float, bytes]] = collections.deque()
        self._size = 0
        self._changed = asyncio.Event()

    async def _await_change(self) -> None:
        self._changed.clear()
        await self._changed.wait()

    async def take(self) -> None:
        data = b'first'
        while data:
            await self._line.await_room()
            while self._size >= self._line.most_under_way():
                await self._await_change()
            try:
                data = await asyncio.get_running_loop().sock_recv(self._source,
                                                                  self._line.portion())
            except ConnectionError:
                data = b''  # The other side hears of it when all before it has arrived.
            if self._line.copy is not None:
                self._line.copy += data
            self._under_way.append((self._line.send(len(data)), data))
            self._size += len(data)
            self._changed.set()
            await asyncio.sleep(0)  # Receiving does not let others run when there is much.

    async def deliver(self) -> None:
        while True:
            while not self._under_way:
                await self._await_change()
            due, data = self._under_way[0]
            await self._line.await_arrival(due)
            if not data:
                self._target.shutdown(socket.SHUT_WR)
                return
            await asyncio.get_running_loop().sock_sendall(self._target, data)
            self._under_way.popleft()
            self._size -= len(data)
            self._changed.set()


class Network:
    """All links of a test. One thread with one event loop carries everything."""

    def __init__(self, test: unittest.TestCase) -> None:
        self._nodes: list[nodes.Node] = []
        self._links: dict[frozenset[nodes.Node | None], Link] = {}
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()
        test.addCleanup(self._end)

    def run(self, work: Coroutine[Any, Any, None]) -> None:
        """Runs this in the thread of the network, and waits for it."""
        asyncio.run_coroutine_threadsafe(work, self._loop).result()

    def _end(self) -> None:
        async def cancel_all() -> None:
            others = asyncio.all_tasks() - {asyncio.current_task()}
            for task in others:
                task.cancel()
            await asyncio.gather(*others, return_exceptions=True)
        self.run(cancel_all())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def link(self, one: nodes.Node, other: nodes.Node | None = None) -> Link:
        """Returns the link between two nodes, or between one and all that are none, such as ctl."""
        ends = frozenset((one, other))
        return self._links.setdefault(ends, Link(self, ends))

    def links(self, node: nodes.Node) -> list[Link]:
        """Returns all links of a node."""
        return [self.link(node, other) for other in (*self._nodes, None) if other is not node]

    def add(self, node: nodes.Node, port: int, real_port: int) -> None:
        """Forwards `port` to the node, which listens at `real_port`."""
        self._nodes.append(node)
        listener = socket.create_server(('127.0.0.1', port), backlog=1000)
        # Small buffers, because what waits in them is neither with the sender nor on the line.
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, _MOST_AT_ONCE)
        listener.setblocking(False)
        asyncio.run_coroutine_threadsafe(self._accept(listener, node, real_port), self._loop)

    async def _accept(self, listener: socket.socket, node: nodes.Node, real_port: int) -> None:
        with listener:
            while True:
                near, (_, from_port) = await self._loop.sock_accept(listener)
                caller = self._owner(from_port, listener.getsockname()[1])
                link = self.link(node, caller)
                task = self._loop.create_task(
                    _connect(near, real_port, link.line_to(node), link.line_to(caller)))
                link.connections.add(task)
                task.add_done_callback(link.connections.discard)
                await asyncio.sleep(0)  # Accepting does not let others run while more are waiting.

    def _owner(self, port: int, remote_port: int) -> nodes.Node | None:
        """Returns the node that connected from this port."""
        file = f'socket:[{_inode(port, remote_port)}]'
        return next((node for node in self._nodes if _has_open(node, file)), None)


async def _connect(near: socket.socket, port: int, there: Line, back: Line) -> None:
    """Carries one connection until both sides have ended it, or one of them is gone."""
    with near, socket.socket() as far:
        far.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, _MOST_AT_ONCE)
        for end in (near, far):
            end.setblocking(False)
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            await asyncio.get_running_loop().sock_connect(far, ('127.0.0.1', port))
            async with asyncio.TaskGroup() as tasks:
                for stream in _Stream(near, far, there), _Stream(far, near, back):
                    tasks.create_task(stream.take())
                    tasks.create_task(stream.deliver())
        except* OSError:
            pass


def _inode(port: int, remote_port: int) -> str:
    """Returns the inode of the socket with these ports on loopback, by sock_diag(7). Reading
    /proc/net/tcp is so slow beside tests with thousands of sockets that handshakes time out."""
    netlink_sock_diag, sock_diag_by_family, nlm_f_request = 4, 20, 1
    loopback, no_cookie = socket.inet_aton('127.0.0.1'), b'\xff' * 8
    request = (struct.pack('=BB6x', socket.AF_INET, socket.IPPROTO_TCP) +
               struct.pack('!HH16s16s4x', port, remote_port, loopback, loopback) + no_cookie)
    header = struct.pack('=IHH8x', 16 + len(request), sock_diag_by_family, nlm_f_request)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_DGRAM, netlink_sock_diag) as kernel:
        kernel.send(header + request)
        kind, inode = struct.unpack_from('=4xH78xI', kernel.recv(4096))
    return str(inode) if kind == sock_diag_by_family else 'none'


def _has_open(node: nodes.Node, file: str) -> bool:
    if node.process is None:
        return False
    folder = f'/proc/{node.process.pid}/fd'
    # A file may be closed, and the node may end, while this looks.
    with contextlib.suppress(OSError):
        for name in os.listdir(folder):
            with contextlib.suppress(OSError):
                if os.readlink(f'{folder}/{name}') == file:
                    return True
    return False


def cluster(test: unittest.TestCase, count: int,
            *more_flags: str) -> tuple[Network, list[nodes.Node]]:
    """Returns nodes that are not started, with a network between them that is perfect so far. The
    `raft_port` of a node is its proxy's."""
    network = Network(test)
    raft, real, client = (nodes.free_ports(count) for _ in range(3))
    members = ','.join(f'{i + 1}=127.0.0.1:{raft + i}' for i in range(count))
    found = []
    for i in range(count):
        node = nodes.Node([f'--id={i + 1}', f'--cluster={members}',
                           f'--listen_address=127.0.0.1:{real + i}',
                           f'--client_address=127.0.0.1:{client + i}', *nodes.TIMING, *more_flags],
                          client + i)
        node.raft_port = raft + i
        test.addCleanup(node.discard)
        network.add(node, raft + i, real + i)
        found.append(node)
    return network, found
