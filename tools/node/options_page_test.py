"""The manual's page of options is the one that the table gives."""

import pathlib
import subprocess
import unittest


class OptionsPageTest(unittest.TestCase):
    maxDiff = None

    def test_the_page_is_current(self):
        made = subprocess.check_output(['tools/node/options_page'], encoding='utf-8')
        self.assertEqual(pathlib.Path('tools/docs/reference/options.md').read_text('utf-8'), made,
                         'tools/bazel run //tools/node:options_page '
                         '>tools/docs/reference/options.md')


if __name__ == '__main__':
    unittest.main()
