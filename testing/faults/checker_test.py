"""The checker on known histories, and against a search of all orders on random ones."""

import collections
import dataclasses
import random
import unittest

from testing.faults.checker import find_violation
from testing.faults.history import Kind, Operation, Outcome

OK, REFUSED, UNKNOWN = Outcome.OK, Outcome.REFUSED, Outcome.UNKNOWN


def read(start, end, found, **more):
    return Operation(Kind.READ, start, end, found=found, **more)


def write(start, end, value, outcome=OK, **more):
    return Operation(Kind.WRITE, start, end, outcome, value=value, **more)


def cas(start, end, expected, value, outcome=OK, found=None):
    return Operation(Kind.CAS, start, end, outcome, value=value, expected=expected, found=found)


LINEARIZABLE = {
    'nothing': [],
    'a key is absent at first': [read(0, 1, None), write(2, 3, 'a'), read(4, 5, 'a')],
    'reads during a write see either value': [write(0, 9, 'a'), read(1, 2, None), read(3, 4, 'a')],
    'concurrent writes have any order': [write(0, 3, 'a'), write(1, 4, 'b'), read(5, 6, 'a')],
    'equal times are concurrent': [write(0, 1, 'a'), read(1, 2, None)],
    'keys are independent': [write(0, 1, 'a'), read(2, 3, None, key='other')],
    'one of two CAS wins': [
        write(0, 1, 'a'), cas(2, 5, 'a', 'b', found='c'), cas(3, 4, 'a', 'c', found='a')],
    'an unknown write never happens': [write(0, 1, 'a', UNKNOWN), read(2, 3, None)],
    'an unknown write happens late': [
        write(0, 1, 'a', UNKNOWN), write(2, 3, 'b'), read(4, 5, 'b'), read(6, 7, 'a')],
    'an unknown CAS sees an unknown write': [
        write(0, 1, 'a', UNKNOWN), cas(2, 3, 'a', 'b', UNKNOWN), read(4, 5, 'b')],
    'a read without a reply says nothing': [write(0, 1, 'a'), read(2, 3, None, outcome=UNKNOWN)],
}

VIOLATIONS = {
    'a lost write': [write(0, 1, 'a'), read(2, 3, None)],
    'a stale read': [write(0, 1, 'a'), write(2, 3, 'b'), read(4, 5, 'a')],
    'a read goes back': [write(0, 9, 'a'), read(1, 2, 'a'), read(3, 4, None)],
    'a read of the future': [read(0, 1, 'a'), write(2, 3, 'a')],
    'a value that nobody wrote': [read(0, 1, 'a')],
    'a refused write happens': [write(0, 1, 'a', REFUSED), read(2, 3, 'a')],
    'an unknown write happens before its start': [read(0, 1, 'a'), write(2, 3, 'a', UNKNOWN)],
    'an unknown write happens twice': [
        write(0, 1, 'a', UNKNOWN), read(2, 3, 'a'), write(4, 5, 'b'), read(6, 7, 'a')],
    'two CAS win': [
        write(0, 1, 'a'), cas(2, 5, 'a', 'b', found='a'), cas(3, 4, 'a', 'c', found='a')],
    'a CAS without a match writes': [cas(0, 1, 'a', 'b', found=None), read(2, 3, 'b')],
    'an unknown CAS matches an old value': [
        write(0, 1, 'a'), write(2, 3, 'b'), cas(4, 5, 'a', 'c', UNKNOWN), read(6, 7, 'c')],
    'two CAS see each other': [cas(0, 3, 'a', 'b', found='a'), cas(1, 2, 'b', 'a', found='b')],
}


def has_an_order(ops, value=None):
    """The definition of linearizability, by brute force."""
    answered = [op for op in ops if op.outcome is OK]
    if not answered:
        return True
    for op in ops:
        if op.outcome is REFUSED or any(other.end < op.start for other in answered):
            continue
        if op.outcome is OK and op.kind is not Kind.WRITE and op.found != value:
            continue
        if has_an_order([other for other in ops if other is not op], value_after(op, value)):
            return True
    return False


def value_after(op, value):
    writes = op.kind is Kind.WRITE or (op.kind is Kind.CAS and op.expected == value)
    return op.value if writes else value


def correct_history(rng, count):
    """Operation i takes effect at time i, if it does."""
    history, value = [], None
    for i in range(count):
        kind = rng.choice(list(Kind))
        outcome = rng.choices((OK, UNKNOWN, REFUSED), (7, 2, 1))[0]
        start = i - rng.randrange(4)
        op = Operation(kind, start, i + rng.randrange(4) if outcome is OK else start, outcome,
                       value=None if kind is Kind.READ else str(i),
                       expected=rng.choice((value, str(i - 2))) if kind is Kind.CAS else None,
                       found=value if outcome is OK and kind is not Kind.WRITE else None)
        if outcome is OK or (outcome is UNKNOWN and rng.random() < 0.7):
            value = value_after(op, value)
        history.append(op)
    return history


def change_one(rng, history):
    i = rng.randrange(len(history))
    other, start = rng.choice(history).value, rng.randrange(-2, len(history) + 2)
    history[i] = dataclasses.replace(history[i], **rng.choice((
        {'found': other}, {'expected': other}, {'start': start, 'end': start + rng.randrange(2)},
        {'outcome': rng.choice(list(Outcome))})))


class CheckerTest(unittest.TestCase):

    def test_linearizable_histories_pass(self):
        for name, history in LINEARIZABLE.items():
            with self.subTest(name):
                self.assertEqual(find_violation(history), [])

    def test_violations_are_found(self):
        for name, history in VIOLATIONS.items():
            with self.subTest(name):
                self.assertEqual(find_violation(history), history)

    def test_it_agrees_with_brute_force(self):
        verdicts = collections.Counter()
        for seed in range(10_000):
            rng = random.Random(seed)
            history = correct_history(rng, rng.randint(2, 8))
            for _ in range(rng.randrange(6)):
                change_one(rng, history)
            violation = find_violation(history)
            self.assertEqual(not violation, has_an_order(history), f'seed {seed}')
            self.assertEqual(not violation, has_an_order(violation), f'seed {seed}')
            verdicts[not violation] += 1
        self.assertGreater(min(verdicts[True], verdicts[False]), 2000)

    def test_one_stale_read_in_a_long_history_is_shown_in_a_few_lines(self):
        history = correct_history(random.Random(1), 10_000)
        self.assertEqual(find_violation(history), [])
        old = next(op for op in history[5000:] if op.kind is Kind.WRITE and op.outcome is OK)
        stale = read(5100, 5101, old.value)
        violation = find_violation([*history, stale])
        self.assertIn(stale, violation)
        self.assertLessEqual(len(violation), 5)


if __name__ == '__main__':
    unittest.main()
