"""Commands on streams."""

import re
from typing import Any

from testing.process.commands.chance import Chance, Commands

UNORDERED = ()
# Their answers are compared by without_times(), so only a story has them.
WITH_TIMES = ('XINFO', 'XPENDING')

_MAX = 2**64 - 1


def without_times(reply: bytes) -> bytes:
    """Returns the reply without what depends on a clock, or on Redis' radix tree.

    It also lacks how far groups have read, which Redis 7.0 miscounts after a trim, and the
    fields of consumers that it does not have."""
    reply = re.sub(rb'\$\d+\r\n(inactive|active-time)\r\n:\d+\r\n', b'', reply)
    reply = re.sub(rb'(?<=[*%])\d+(?=\r\n\$4\r\nname\r\n)', b'', reply)
    reply = re.sub(rb'(entries-read|lag)\r\n(:-?\d+|\$-1|_)', rb'\1', reply)
    reply = re.sub(rb'(radix-tree-\w+|seen-time|idle)\r\n:\d+', rb'\1', reply)
    return re.sub(rb':\d+\r\n(?=:)', b'', reply)


def _key(c: Chance) -> str:
    """Returns a key that nobody watches: in Redis, WATCH misses changes of groups."""
    return str(c.one_of(*['stream0', 'stream1'] * 8, 'no stream', 'hyperloglog0'))


def _id(c: Chance) -> str:
    """Returns no number above 64 bits: it leaves an errno in Redis that makes a later SORT fail."""
    odd = c.one_of('0', '0-0', '-', '+', '$', '>', '', 'x', '1-', '-1', '1-2-3', '007', '1-2-*',
                   f'3-{_MAX}', f'{_MAX}-{_MAX}', '1.5', '(3')
    return str(c.one_of(*[f'{c.below(14)}-{c.below(2)}'] * 4, *[c.below(14)] * 5, odd))


def _bound(c: Chance, usual: str) -> str:
    return str(c.one_of(usual, usual, _id(c), _id(c), '(' + _id(c)))


def _group(c: Chance) -> str:
    return str(c.one_of(*['g'] * 8, 'g2', 'streams', ''))


def _consumer(c: Chance) -> str:
    return str(c.one_of('a', 'a', 'ab', 'b', '', 'streams', 'x' * 500))


def _count(c: Chance) -> Any:
    return c.one_of((), (), ('COUNT', 1 + c.below(4)), ('count', 1 + c.below(4)),
                    c.one_of(('COUNT', c.number()), ('COUNT', '0'), ('COUNT',)))


def _idle(c: Chance) -> str:
    """Returns milliseconds that entries have been idle for only if IDLE says so."""
    return str(c.one_of('0', '0', '0', '50000000', '50000000', c.one_of('-1', 'x')))


def _fields(c: Chance) -> Any:
    return [word for _ in range(1 + c.below(3)) for word in (c.name(), c.value())]


def _trimming(c: Chance) -> Any:
    """Returns options of XTRIM. What `~` removes differs from Redis, so here it is nothing."""
    exact = c.one_of((), ('=',))
    return c.one_of(('MAXLEN', *exact, c.below(15)), ('MINID', *exact, _id(c)),
                    ('MAXLEN', '~', 10**6, *c.one_of((), ('LIMIT', c.number()))),
                    c.one_of(('MAXLEN', c.number()), ('MAXLEN', 1, 'MINID', 1), ('LIMIT', 1),
                             ('LIMIT', 0), ('MAXLEN', 1, 'LIMIT', 1), ('MINID', '~', 'x')))


def _entries(c: Chance, key: str) -> Any:
    new = c.one_of(_id(c), f'{c.below(16)}-*', '15-*')
    history = c.one_of((), ('ENTRIESADDED', c.one_of(c.below(30), '-1', 'x')),
                       ('MAXDELETEDID', _id(c)), ('ENTRIESADDED',))
    options = c.one_of((), (), (), _trimming(c), ('NOMKSTREAM',))
    made = 'stream0' if key == 'hyperloglog0' else key
    return (
        ('XADD', made, *options, new, *_fields(c)), ('XADD', made, '15-*', *_fields(c)),
        ('XADD', c.one_of(made, c.key()), *options, new, *_fields(c), *c.one_of((), ('odd',))),
        ('XLEN', c.one_of(key, c.key())), ('XDEL', key, *c.some(lambda: _id(c), 3)),
        ('XRANGE', c.one_of(key, c.key()), _bound(c, '-'), _bound(c, '+'), *_count(c)),
        ('XREVRANGE', key, _bound(c, '+'), _bound(c, '-'), *_count(c)),
        ('XTRIM', key, *_trimming(c)), ('XSETID', key, c.one_of(_id(c), '15-9'), *history))


def _reads(c: Chance, key: str) -> Any:
    keys = c.one_of((key,), (key,), ('stream0', 'stream1'))
    odd = c.one_of(('BLOCK', c.one_of('1', '-1', 'x')), ('GROUP', 'g', 'a'), ('NOACK',), ('x',))
    options = (*_count(c), *c.one_of((), (), (), (), odd))
    reader = ('XREADGROUP', 'GROUP', _group(c), _consumer(c), *options, 'STREAMS')
    return (
        ('XREAD', *options, 'STREAMS', *keys,  # Redis 7.0 has no `+`
         *[c.one_of(_id(c), _id(c), '$').replace('+', '$') for _ in keys]),
        (*reader, *keys, *['>' for _ in keys]), (*reader, *keys, *['>' for _ in keys]),
        (*reader, *keys, *[c.one_of('0', '>', _id(c)) for _ in keys]),
        c.one_of((*reader, key, key, '>', '>'), (*reader, key, key, '>'),
                 ('XREAD', 'COUNT', 1, 'STREAMS'), ('XREAD', 'STREAMS', key, key, 0, 5),
                 ('XREADGROUP', 'COUNT', 1, 'NOACK', 'STREAMS', key, '>'),
                 ('COMMAND', 'GETKEYS', 'XREAD', 'COUNT', 1, 'STREAMS', *keys, *keys)))


def _groups(c: Chance, key: str) -> Any:
    of = (key, _group(c))
    last = c.one_of('0', '$', _id(c))
    read = c.one_of((), (), ('ENTRIESREAD', c.one_of(c.below(9), '-1', '-2', 'x')), ('x',))
    return (
        ('XGROUP', 'CREATE', *of, last, *read), ('XGROUP', 'SETID', *of, last, *read),
        ('XGROUP', 'create', 'stream1', _group(c), last, 'MKSTREAM', *read),
        ('XGROUP', 'CREATECONSUMER', *of, _consumer(c)),
        ('XGROUP', 'DELCONSUMER', *of, _consumer(c)),
        ('XGROUP', 'DESTROY', key, c.one_of('g2', _group(c))))


def _claims(c: Chance, key: str) -> Any:
    of, ids = (key, _group(c)), c.some(lambda: _id(c))
    options = c.some(lambda: c.one_of(
        (), ('FORCE',), ('JUSTID',), ('IDLE', 10**8), ('RETRYCOUNT', c.one_of(0, 7, -1)),
        ('LASTID', _id(c)), ('TIME', c.one_of(1000, -5, 10**15)),
        c.one_of(('IDLE', 'x'), ('TIME', 'x'), ('RETRYCOUNT', 'x'), ('IDLE', -5), ())), 3)
    claimer = (*of, _consumer(c), _idle(c))
    return (
        ('XACK', *of, *ids), ('XCLAIM', *claimer, *ids, *sum(options, ())),
        ('XCLAIM', *claimer, 1 + c.below(12), *sum(options, ())),
        ('XAUTOCLAIM', *claimer, _bound(c, '-'), *_count(c), *c.one_of((), ('JUSTID',))))


def _questions(c: Chance, key: str) -> Any:
    of = (key, _group(c))
    some = (_bound(c, '-'), _bound(c, '+'), c.one_of(2, 100, 100, c.number()))
    return (
        ('XPENDING', *of), ('XPENDING', *of, *c.one_of((), ('IDLE', _idle(c))), *some,
                            *c.one_of((), (_consumer(c),))),
        ('XINFO', 'STREAM', key), ('XINFO', 'STREAM', key, 'FULL', *_count(c)),
        ('XINFO', 'GROUPS', key), ('XINFO', 'CONSUMERS', *of),
        c.one_of(('XINFO', 'GROUPS'), ('XINFO', 'what', key), ('XINFO', 'STREAM', key, 'x'),
                 ('XGROUP', 'DESTROY', key), ('XGROUP', 'what'), ('XPENDING', *of, '-', '+'),
                 ('XPENDING', *of, 'IDLE', 0, '-', '+'), ('OBJECT', 'ENCODING', 'stream0'),
                 ('SORT', 'stream0')))


def commands(c: Chance) -> Commands:
    """Returns commands of which the test takes one."""
    kind = c.one_of(_entries, _entries, _reads, _reads, _groups, _claims, _claims)
    return tuple(kind(c, _key(c)))


def story(c: Chance) -> Commands:
    """Returns a pipeline that makes a stream with a group, changes it, and looks at it."""
    key = c.one_of('stream0', 'stream1')
    steps = [('DEL', key), ('XGROUP', 'CREATE', key, 'g', '0', 'MKSTREAM')]
    start = [('XADD', key, f'{1 + i}-*', *_fields(c)) for i in range(c.below(13))]
    start.append(('XREADGROUP', 'GROUP', 'g', 'a', 'COUNT', c.below(9), 'STREAMS', key, '>'))
    kinds = (_entries, _reads, _groups, _claims, _claims, _questions, _questions)
    rest = [c.one_of(*c.one_of(*kinds)(c, key)) for _ in range(40)]
    return (*steps, *start, *rest, ('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0))
