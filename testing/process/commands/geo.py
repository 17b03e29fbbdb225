"""Commands on places. They have keys of their own, where no two places are equally far."""

from typing import Any

from testing.process.commands.chance import Chance, Commands

UNORDERED = ()

# Longitude, latitude, and the degrees that places are around them.
_REGIONS = ((13.4, 52.5, 0.01), (13.4, 52.5, 2), (0, 0, 1), (179.5, -20, 0.5), (-179.5, -20, 0.5),
            (40, 82, 3), (-70, -70, 10), (0, 0, 85))


def _key(c: Chance) -> str:
    return f'geo{c.below(2)}'


def _point(c: Chance) -> Any:
    *center, spread = c.one_of(*_REGIONS)
    return [round(degrees + spread * (c.below(2 * 10**7) / 10**7 - 1), 8) for degrees in center]


def _any_point(c: Chance) -> Any:
    odd = c.one_of((181, 0), (0, -85.06), ('x', 0), (0, 'inf'), (180, 85.05112878), (-180, 0))
    return c.one_of(*[_point(c)] * 12, odd)


def _member(c: Chance) -> str:
    return f'place{c.below(60)}'


def _places(c: Chance, most: int) -> Any:
    return sum(c.some(lambda: [*_point(c), _member(c)], most), [])


def _length(c: Chance) -> Any:
    return c.one_of(c.below(10), c.below(500), c.below(500), c.below(5000), c.below(30000),
                    c.one_of(0, 0.5, -1, 'x', 'inf'))


def _unit(c: Chance) -> str:
    return str(c.one_of(*['km'] * 9, 'm', 'MI', 'mi', 'ft', 'yd'))


def _order(c: Chance) -> Any:
    count = ('COUNT', c.one_of(1, 3, 3, 100, c.number()))
    return (*c.one_of((), ('ASC',), ('DESC',)),
            *c.one_of((), (), (), count, count, (*count, 'ANY'), c.one_of(('ANY',), ('COUNT',))))


def _details(c: Chance) -> Any:
    return [option for option in ('WITHDIST', 'WITHCOORD', 'WITHHASH') if c.below(3) == 0]


def _area(c: Chance) -> Any:
    centers = (('FROMMEMBER', _member(c)), ('FROMLONLAT', *_any_point(c)))
    shapes = (('BYRADIUS', _length(c), _unit(c)), ('BYBOX', _length(c), _length(c), _unit(c)))
    usual = (*c.one_of(*centers), *c.one_of(*shapes))
    odd = c.one_of((*usual, *c.one_of(*centers, *shapes)), shapes[0] * 2, centers[1] * 2)
    return c.one_of(*[usual] * 9, odd)


def _searches(c: Chance) -> Any:
    key, radius = _key(c), (_length(c), _unit(c))
    of_point, of_member = (key, *_any_point(c), *radius), (key, _member(c), *radius)
    shown = (*_order(c), *_details(c))
    stored = (*_order(c), *c.one_of(*[()] * 9, ('WITHDIST',)))
    # Some errors repeat the name, which a node knows only in lower case.
    return (
        ('geosearch', key, *_area(c), *shown), ('geosearch', key, *_area(c), *shown),
        ('geosearchstore', 'found', key, *_area(c), *stored),
        (c.one_of('GEORADIUS', 'GEORADIUS_RO'), *of_point, *shown),
        (c.one_of('GEORADIUSBYMEMBER', 'GEORADIUSBYMEMBER_RO'), *of_member, *shown),
        (c.one_of('GEORADIUS', 'GEORADIUS_RO'), *of_point, *stored, 'STORE', 'found'),
        ('GEORADIUSBYMEMBER', *of_member, 'STORE', 'found', *stored))


def commands(c: Chance) -> Commands:
    """Returns commands of which the test takes one."""
    key, members = c.one_of(*[_key(c)] * 9, 'no places', 'stream0'), c.some(lambda: _member(c))
    options = c.one_of((), ('NX',), ('XX', 'CH'), ('ch',), ('NX', 'XX'), ('CH', 'CH', 'CH'))
    return (
        ('GEOADD', _key(c), *options, *_places(c, 5), *c.one_of((), (), (), ('odd',))),
        ('GEOADD', 'edges', *_any_point(c), 'edge'), ('GEOPOS', 'edges', 'edge'),
        ('GEOPOS', key, *members), ('GEOHASH', key, *members), ('ZSCORE', key, members[0]),
        ('GEODIST', key, _member(c), _member(c), *c.one_of((), (_unit(c),), ('m', 'm'))),
        ('GEORADIUSBYMEMBER', key, 'store', 1, 'km'), *_searches(c))


def story(c: Chance) -> Commands:
    """Returns a pipeline that searches many places, and looks at what is stored."""
    key = _key(c)
    searches = [c.one_of(*_searches(c)) for _ in range(20)]
    # The last digit of a stored distance depends on Redis' libc, so only their order is compared.
    return (
        ('DEL', key), ('GEOADD', key, *_places(c, 150)), *searches,
        ('ZRANGE', 'found', 0, -1, 'WITHSCORES'),
        c.one_of(('geosearchstore', 'far', key, *_area(c), 'STOREDIST'),
                 ('GEORADIUS', key, *_point(c), _length(c), 'km', 'STOREDIST', 'far')),
        ('ZRANGE', 'far', 0, -1), ('ZCOUNT', 'far', 0, 100))
