"""The port takes and gives what /openapi.json says."""

import collections
import contextlib
import json
import unittest
import urllib.parse

from testing.api import documents, hosts


def objects_in(value):
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for inner in value if isinstance(value, list) else ():
        yield from objects_in(inner)


def query_for(parameters, message):
    """Also returns the fields that the query has: it has no form for a plain null or empty list."""
    pairs, sent = [], {}
    for parameter in parameters:
        name = parameter['name']
        value = message.get(name)
        if 'content' in parameter and name in message:
            pairs.append((name, json.dumps(value)))
        elif value is None or value == []:
            continue
        else:
            pairs += [(name, v if isinstance(v, str) else json.dumps(v))
                      for v in (value if isinstance(value, list) else [value])]
        sent[name] = value
    return urllib.parse.urlencode(pairs), sent


class DocumentTest(unittest.TestCase):

    def test_ids_are_unique_nullable_has_a_type_names_are_kept_and_so_is_a_prefix(self):
        host, = hosts.start(self, 'actor', 1)
        whole = host.call('/openapi.json', method='GET')[1]
        ids = [o['operationId'] for o in objects_in(whole['paths']) if 'operationId' in o]
        self.assertCountEqual(ids, set(ids))
        self.assertEqual(whole['paths']['/shelf/look_get']['post']['operationId'], 'shelf_look_get')
        self.assertEqual([o for o in objects_in(whole) if 'nullable' in o and 'type' not in o], [])
        self.assertCountEqual([name for name in whole['components']['schemas'] if '.' not in name],
                              ['failure', 'look_get', 'parcel', 'parcel_input', 'part',
                               'part_input', 'speed', 'speed_input', 'unit', 'unit_input'])
        self.assertEqual(whole['components']['schemas']['unit_input'],
                         {'type': 'string', 'enum': ['piece', 'box']})
        self.assertEqual(whole['components']['schemas']['shelf.parcel']['required'],
                         ['in', 'label', 'cooling'])
        self.assertEqual([path for path, o in whole['paths'].items()
                          if o['post']['requestBody'].get('required')], ['/shelf/parcel'])
        self.assertEqual(urllib.parse.urljoin('http://proxy/prefix/openapi.json',
                                              whole['servers'][0]['url']), 'http://proxy/prefix/')

    def test_with_random_types_the_port_takes_and_gives_just_what_the_document_says(self):
        host, document = documents.serve_random_types(self)
        connection = self.enterContext(contextlib.closing(host.connect()))
        statuses = collections.Counter()
        for path in list(document.whole['paths']) * 50:
            of_message, of_result = document.schemas_of(path)
            message = document.make(of_message)
            status, result = hosts.call_over(connection, path, json.dumps(message))
            statuses[path.split('/')[1], status] += 1
            is_allowed = document.allows(of_message, message, is_request=True)
            if path.startswith('/exact/') or not is_allowed:
                self.assertEqual(status, 200 if is_allowed else 400, (path, message, result))
            if status != 200:
                continue
            self.assertTrue(document.allows(of_result, result), (path, result))
            self.assertEqual(hosts.call_over(connection, path, result), (200, result), path)
            query, sent = query_for(document.whole['paths'][path]['get']['parameters'], message)
            self.assertEqual(hosts.call_over(connection, f'{path}?{query}', method='GET'),
                             hosts.call_over(connection, path, sent), (path, query))
        self.assertEqual(len(statuses), 4)
        self.assertGreater(min(statuses.values()), 200)


if __name__ == '__main__':
    unittest.main()
