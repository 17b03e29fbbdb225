"""The API reference shows the supported headers with their comments."""

import tempfile
import unittest
from pathlib import Path

from tools.docs import api_reference


class ApiReferenceTest(unittest.TestCase):

    def test_files_classes_and_fields_appear_with_their_comments(self) -> None:
        with tempfile.TemporaryDirectory() as output:
            api_reference.generate(Path(output))
            for page, text in (('raft_8h', 'The handle is cheap to copy'),
                               ('classtroupe_1_1raft', 'shutdown'),
                               ('classtroupe_1_1span__sink', 'It must not block or throw'),
                               ('structtroupe_1_1reply', 'The answer to a write or read'),
                               ('structtroupe_1_1reply', 'the leadership that put it into')):
                with self.subTest(page):
                    self.assertIn(text, Path(output, f'{page}.html').read_text(encoding='utf-8'))


if __name__ == '__main__':
    unittest.main()
