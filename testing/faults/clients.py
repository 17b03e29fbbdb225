"""Redis clients that read, write and compare-and-set a few keys, and record what happens."""

import contextlib
import dataclasses
import random
import threading
import time
from collections.abc import Iterator, Mapping, Sequence

from testing.faults.history import Kind, Operation, Outcome
from testing.process import nodes, resp

KEYS = ('x', 'y', 'z')
LINEARIZABLE_MODES = ('linearizable', 'follower', 'lease')

# Each node has a client that only reads, and so goes on where writes hang.
_ROLES = ((Kind.READ,), (Kind.READ, Kind.WRITE, Kind.CAS, Kind.CAS))
# In seconds, for a connection. With the short one, new requests reach a node that is paused. The
# long one waits for a slow machine.
_TIMEOUTS = (0.5, 5)
_ERRORS = {'NOLEADER': Outcome.REFUSED, 'BUSY': Outcome.REFUSED, 'UNKNOWN': Outcome.UNKNOWN}


class Workload:
    """What all clients have in common."""

    def __init__(self, modes: Sequence[str], rate: float) -> None:
        self.modes = modes
        self.rate = rate  # operations a second, at most
        self.history: list[Operation] = []
        self.errors: list[str] = []  # what no client of a correct cluster meets
        self.last_values: dict[str, str] = {}  # by key; a CAS expects them
        self.stopped = threading.Event()
        self._origin = time.monotonic()

    def now(self) -> float:
        return time.monotonic() - self._origin

    @contextlib.contextmanager
    def running(self, cluster: Mapping[int, nodes.Node], seed: int) -> Iterator[None]:
        places = [(node, kinds) for node in cluster.values() for kinds in _ROLES]
        clients = [_Client(self, number, node, kinds, seed, len(places) / self.rate)
                   for number, (node, kinds) in enumerate(places)]
        for client in clients:
            client.start()
        try:
            yield
        finally:
            self.stopped.set()
            for client in clients:
                client.join()


class _Client(threading.Thread):
    """Stays with one node, also while that is cut off or no member: there wrong replies are most
    likely. It never sends an operation twice."""

    def __init__(self, workload: Workload, number: int, node: nodes.Node, kinds: Sequence[Kind],
                 seed: int, interval: float) -> None:
        super().__init__(name=chr(ord('a') + number), daemon=True)
        self._workload = workload
        self._node = node
        self._kinds = kinds
        self._interval = interval
        self._rng = random.Random(f'{seed} {number}')
        self._values = 0
        self._connection: resp.Connection | None = None

    def run(self) -> None:
        try:
            while not self._workload.stopped.wait(self._rng.uniform(0, 2 * self._interval)):
                if connection := self._connect():
                    self._record(self._perform(connection, self._choose()))
        except Exception as error:  # A thread's exception would not fail the run.
            self._workload.errors.append(f'client {self.name} ended: {error!r}')
        finally:
            self._disconnect()

    def _connect(self) -> resp.Connection | None:
        if not self._connection:
            with contextlib.suppress(OSError):
                self._connection = resp.Connection(
                    self._node.client_port, self._rng.choice(_TIMEOUTS), self._node.host)
        return self._connection

    def _disconnect(self) -> None:
        if self._connection:
            self._connection.close()
        self._connection = None

    def _choose(self) -> Operation:
        kind, key = self._rng.choice(self._kinds), self._rng.choice(KEYS)
        now = self._workload.now()
        op = Operation(kind, now, now, Outcome.UNKNOWN, key, node=int(self._node.number))
        if kind is Kind.READ:
            return dataclasses.replace(op, mode=self._rng.choice(self._workload.modes))
        self._values += 1
        expected = self._workload.last_values.get(key, 'unwritten') if kind is Kind.CAS else None
        return dataclasses.replace(op, value=f'{self.name}{self._values}', expected=expected)

    def _perform(self, connection: resp.Connection, op: Operation) -> Operation:
        reply, outcome = None, Outcome.UNKNOWN
        try:
            reply, outcome = connection.call(*_command(op)), Outcome.OK
        except resp.Error as error:
            outcome = _ERRORS.get(error.word, Outcome.UNKNOWN)
            if error.word not in _ERRORS:
                self._workload.errors.append(f'node {op.node} replied: {error}')
        except OSError:
            self._disconnect()
        return dataclasses.replace(op, end=self._workload.now(), outcome=outcome,
                                   found=None if op.kind is Kind.WRITE else reply)

    def _record(self, op: Operation) -> None:
        self._workload.history.append(op)
        value = op.value if op.writes else op.found
        if op.outcome is Outcome.OK and value:
            self._workload.last_values[op.key] = value


def _command(op: Operation) -> tuple[str | None, ...]:
    # Unlike the command CAS, this form tells which value it found, as the checker requires.
    return {Kind.READ: ('READ', op.mode, 'GET', op.key),
            Kind.WRITE: ('SET', op.key, op.value),
            Kind.CAS: ('SET', op.key, op.value, 'IFEQ', op.expected, 'GET')}[op.kind]
