"""Commands on HyperLogLogs. They have keys of their own, because Redis' PFCOUNT changes a value."""

from typing import Any

from testing.process.commands.chance import Chance, Commands

UNORDERED = ()

_STALE = bytes(10) + b'\x80'


def _key(c: Chance) -> str:
    return f'hyperloglog{c.below(4)}'


def _elements(c: Chance, most: int) -> Any:
    return c.some(lambda: c.one_of(c.name(), c.below(10**9), c.below(10**18)), most)


def _value(c: Chance) -> bytes:
    """Returns a string that another server may have made, or a corrupt one."""
    dense = bytes(c.below(256) & mask for _ in range(4096) for mask in (0xcf, 0xf3, 0x3c))
    runs = c.one_of(b'\x7f\xff', b'\x7f\xfb\x8b', b'\x7f\xfe', b'\x7f\xff\x80', b'', b'\xff' * 4096)
    return bytes(c.one_of(b'HYLL\0' + _STALE + dense, b'HYLL\1' + _STALE + runs,
                          b'HYLL\1' + _STALE + runs, b'HYLL\1\0\0\0\7' + bytes(7) + runs,
                          c.one_of(b'HYLL', b'HYLL\2' + _STALE, b'HYLL\0' + _STALE, b'12')))


def commands(c: Chance) -> Commands:
    """Returns commands of which the test takes one."""
    key, others = _key(c), c.some(lambda: c.one_of(*[_key(c)] * 5, c.key()), 3)
    return (
        ('PFADD', key, *_elements(c, 5)), ('PFADD', key, *_elements(c, 300)), ('PFADD', key),
        ('PFCOUNT', key), ('PFCOUNT', key, *others), ('PFCOUNT', c.key()),
        ('PFMERGE', key, *others), c.one_of(('PFMERGE', key), ('DEL', key)))


def story(c: Chance) -> Commands:
    """Returns a pipeline that compares the bytes of a value, and reads a foreign one."""
    # Around 1,700 elements it becomes dense, and in between the runs may be cut differently.
    batches = c.one_of([_elements(c, 100)], [[c.below(10**9) for _ in range(3000)]])
    adds = [('PFADD', 'own', *batch) for batch in (*batches, *c.some(lambda: _elements(c, 9), 9))]
    return (
        *adds, ('GET', 'own'), ('PFCOUNT', 'own'), ('SET', 'foreign', _value(c)),
        ('PFCOUNT', 'foreign'), ('PFCOUNT', 'foreign', 'own'), ('PFMERGE', 'own', 'foreign'),
        ('PFCOUNT', 'own'), ('DEL', 'own', 'foreign'))
