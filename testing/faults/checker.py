"""Decides whether a history of reads, writes and compare-and-sets is linearizable.

No value is written twice, so each reply names the write that it saw, and no search is needed
(Gibbons and Korach, "Testing shared memories", 1997). A write, the reads of its value, the CAS that
replaced that value, the reads of the new one and so on form a chain, which nothing else can
interrupt. What is left is to order the chains, and to compare that order with real time.
"""

import collections
import math
from collections.abc import Iterable, Sequence

from testing.faults.history import Kind, Operation, Outcome

# Steps in their only possible order. The operations of one step may have any order.
Chain = list[list[Operation]]

_INITIAL_STATE = Operation(Kind.WRITE, -math.inf, -math.inf, value=None)


def find_violation(history: Iterable[Operation]) -> list[Operation]:
    """Returns a few operations on one key that no order explains, by their start; none if the
    history is linearizable."""
    by_key = collections.defaultdict(list)
    for op in sorted(history, key=lambda op: op.start):
        by_key[op.key].append(op)
    return next((_shrink(ops) for ops in by_key.values() if not _is_linearizable(ops)), [])


def _is_linearizable(history: Sequence[Operation]) -> bool:
    # An operation without a reply took effect if its value was seen. If not, nothing needs it.
    effective = _with_sources((op for op in history if op.outcome is Outcome.OK), history)
    if any(op.outcome is Outcome.REFUSED for op in effective):
        return False
    steps = [step for chain in sorted(_chains(effective), key=_position) for step in chain]
    # In no chain is an operation that saw an unwritten value, or a second CAS of the same value.
    is_complete = {op for step in steps for op in step}.issuperset(effective)
    return is_complete and _respects_real_time(steps)


def _with_sources(ops: Iterable[Operation], history: Sequence[Operation]) -> list[Operation]:
    """Returns `ops` and the operations whose values they saw, however indirectly."""
    sources = {op.value: op for op in history if op.kind is not Kind.READ}
    kept, pending = set(), list(ops)
    while pending:
        op = pending.pop()
        if op not in kept:
            kept.add(op)
            if op.kind is not Kind.WRITE and op.seen in sources:
                pending.append(sources[op.seen])
    return [op for op in history if op in kept]


def _chains(effective: Sequence[Operation]) -> Iterable[Chain]:
    successors = {op.seen: op for op in effective if op.kind is Kind.CAS and op.writes}
    readers = collections.defaultdict(list)
    for op in effective:
        if not op.writes:
            readers[op.seen].append(op)
    for first in _INITIAL_STATE, *(op for op in effective if op.kind is Kind.WRITE):
        chain: Chain = []
        writer: Operation | None = first
        while writer:
            chain += [writer], readers[writer.value]
            writer = successors.get(writer.value)
        yield chain


def _position(chain: Chain) -> float:
    """Chain A must precede B if A's first deadline is before B's last start. If B need not also
    precede A, A's last start is not after B's first deadline, so A has the smaller sum. Hence this
    order is right if any is."""
    ops = [op for step in chain for op in step]
    return min(op.deadline for op in ops) + max(op.start for op in ops)


def _respects_real_time(steps: Iterable[list[Operation]]) -> bool:
    now = -math.inf
    for step in steps:
        if any(op.deadline < now for op in step):
            return False
        now = max([now, *(op.start for op in step)])
    return True


def _shrink(history: list[Operation]) -> list[Operation]:
    """Drops ever smaller parts while a violation remains. The source of a value that is still seen
    stays, because its absence would be a violation that never happened."""
    size = len(history)
    while size > 1:
        size = (size + 1) // 2
        parts = [set(history[i:i + size]) for i in range(0, len(history), size)]
        for part in reversed(parts):
            smaller = _with_sources((op for op in history if op not in part), history)
            if not _is_linearizable(smaller):
                history = smaller
    return history
