"""Redocly and Ajv accept the documents of the API port, and Ajv accepts the port's results."""

import json
import os
import pathlib
import subprocess
import unittest

from testing.api import documents, hosts
from testing.applications import npm_packages
from testing.process import nodes


class ValidatorsTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(nodes.make_dir())
        cls.node_js = npm_packages.install(str(cls.folder), 'testing/api/npm')

    def assert_accepted(self, document, cases):
        (self.folder / 'openapi.json').write_text(json.dumps(document), 'utf-8')
        (self.folder / 'cases').write_text('\n'.join(map(json.dumps, cases)), 'utf-8')
        offline = {'REDOCLY_TELEMETRY': 'off', 'REDOCLY_SUPPRESS_UPDATE_NOTICE': 'true'}
        for words in (['node_modules/@redocly/cli/bin/cli.js', 'lint', 'openapi.json'],
                      ['check.js', 'openapi.json', 'cases']):
            subprocess.run([self.node_js, *words], cwd=self.folder, check=True,
                           env={**os.environ, **offline})

    def test_a_real_program(self):
        host, = hosts.start(self, 'entities', 1)
        self.assert_accepted(host.call('/openapi.json', method='GET')[1], [
            ['#/components/schemas/shelf.look_get.result', host.call('/shelf/a/look_get')[1]]])

    def test_random_types(self):
        host, document = documents.serve_random_types(self)
        cases = []
        for path in list(document.whole['paths']) * 20:
            of_message, of_result = document.schemas_of(path)
            status, result = host.call(path, json.dumps(document.make(of_message)))
            cases += [[of_result['$ref'], result]] if status == 200 else []
        self.assertGreater(len(cases), 400)
        self.assert_accepted(document.whole, cases)


if __name__ == '__main__':
    unittest.main()
