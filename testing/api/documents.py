"""Judges and makes values by the keywords that the documents of an API port use."""

import os
import random
import unittest
from typing import Any

from testing.api import hosts
from testing.process import nodes

Schema = dict[str, Any]
_TYPES = {'boolean': (bool,), 'integer': (int,), 'number': (int, float), 'string': (str,),
          'array': (list,), 'object': (dict,)}
_RANGES = {'int32': (-2**31, 2**31 - 1), 'int64': (-2**63, 2**63 - 1), 'uint64': (0, 2**64 - 1)}
_TEXTS = {None: ['', 'a b', 'a+&=%', 'null', 'true', '"', '\u00e4\0'],
          'date-time': ['2030-01-31T12:00:00Z', '1969-07-20T21:17:40.5+01:00'],
          'duration': ['PT0S', 'P2W', 'P1DT2H30M']}
# They take the place of a part of a value. None is a number in a string, which the manual allows.
_STRANGERS: list[Any] = [None, True, -1, 128, 2**15, 2**33, 2**63, 2**64, 0.5, 1e300, 'x', 'slow',
                         'PT0S', [], [1, 1], [True] * 3, {}, {'x': 1}, {'0': 1, 'f1': 'box'}]


def _range_of(schema: Schema) -> tuple[Any, Any]:
    low, high = _RANGES.get(schema['format'], (-1e300, 1e300))
    return schema.get('minimum', low), schema.get('maximum', high)


def _may_be_empty(schema: Schema, value: Any) -> bool:
    """The manual's further forms of a container, and of a struct without fields."""
    if isinstance(schema.get('additionalProperties'), dict):
        return value is None or value == []
    if schema['type'] == 'object':
        return value is None and 'properties' not in schema
    return value is None and schema['type'] == 'array' and 'minItems' not in schema


class Document:

    def __init__(self, whole: Schema, rng: random.Random) -> None:
        self.whole, self._rng = whole, rng

    def schemas_of(self, path: str) -> tuple[Schema, Schema]:
        """Those of the message and of its result."""
        post = self.whole['paths'][path]['post']
        return (post['requestBody']['content']['application/json']['schema'],
                post['responses']['200']['content']['application/json']['schema'])

    def resolve(self, schema: Schema) -> Schema:
        while '$ref' in schema:
            schema = self.whole['components']['schemas'][schema['$ref'].rpartition('/')[2]]
        return schema

    def allows(self, schema: Schema, value: Any, is_request: bool = False) -> bool:
        s = self.resolve(schema)
        if 'anyOf' in s:
            return any(self.allows(one, value, is_request) for one in s['anyOf'])
        if is_request and _may_be_empty(s, value):
            return True
        if value is None:
            return s.get('nullable', False)
        if type(value) not in _TYPES[s['type']] or value not in s.get('enum', [value]):
            return False
        if s['type'] in ('integer', 'number'):
            return _range_of(s)[0] <= value <= _range_of(s)[1]
        if s['type'] == 'array':
            return (s.get('minItems', 0) <= len(value) <= s.get('maxItems', len(value)) and
                    not (s.get('uniqueItems') and len(set(map(repr, value))) < len(value)) and
                    all(self.allows(s['items'], v, is_request) for v in value))
        if s['type'] == 'object':
            parts = [(s.get('properties', {}).get(name, s.get('additionalProperties', True)), v)
                     for name, v in value.items()]
            return (s.get('minProperties', 0) <= len(value) <= s.get('maxProperties', len(value))
                    and set(s.get('required', ())) <= set(value) and
                    all(of if isinstance(of, bool) else self.allows(of, v, is_request)
                        for of, v in parts))
        return not is_request or 'format' not in s or value in _TEXTS[s['format']]

    def make(self, schema: Schema, depth: int = 0) -> Any:
        """A value that is mostly valid."""
        s, choice = self.resolve(schema), self._rng.choice
        if self._rng.random() < 0.04:
            return choice(_STRANGERS)
        if 'anyOf' in s:
            return self.make(choice(s['anyOf']), depth)
        if 'enum' in s:
            return choice(s['enum'])
        if s.get('nullable') and choice([False, False, True]):
            return None
        if s['type'] in ('integer', 'number'):
            low, high = _range_of(s)
            return choice([low, high, 0, 100] * 5 + [low - 1, high + 1])
        if s['type'] == 'array':
            count = s.get('minItems', choice([0, 1, 2]) if depth < 6 else 0)
            return [self.make(s['items'], depth + 1) for _ in range(count)]
        if s['type'] == 'object':
            return self._make_object(s, depth)
        return choice(_TEXTS[s.get('format')]) if s['type'] == 'string' else choice([False, True])

    def _make_object(self, s: Schema, depth: int) -> dict[str, Any]:
        values = s.get('additionalProperties')
        fields = s.get('properties', dict.fromkeys('ab', values) if values else {})
        count = s.get('maxProperties', self._rng.randint(0, len(fields)))
        required = s.get('required', []) if self._rng.random() < 0.9 else []
        return {name: self.make(fields[name], depth + 1)
                for name in required + self._rng.sample(sorted(fields), count)}


def serve_random_types(test: unittest.TestCase) -> tuple[hosts.Host, Document]:
    seed = os.environ.get('TROUPE_SEED', str(random.randrange(1 << 30)))
    print(f'replay with --test_env=TROUPE_SEED={seed}')
    host = hosts.Host(test, '', 1, nodes.free_ports(), program='testing/api/random_types')
    host.command.insert(1, f'TROUPE_SEED={seed}')
    host.start().await_api()
    return host, Document(host.call('/openapi.json', method='GET')[1], random.Random(seed))
