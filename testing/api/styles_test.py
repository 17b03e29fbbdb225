"""Both styles of a program with random types have equal bytes, schemas and JSON (README.md)."""

import pathlib
import subprocess
import unittest

HERE = 'testing/api'


class StylesTest(unittest.TestCase):

    def test_both_styles_describe_random_types_alike(self):
        source = pathlib.Path(HERE, 'random_plain.cc').read_text(encoding='utf-8')
        print(source.partition('\n')[0])
        self.assertNotIn('inspect', source)
        plain, by_hand = (subprocess.check_output(f'{HERE}/random_{style}').splitlines()
                          for style in ('plain', 'by_hand'))
        self.assertGreater(len(plain), 40)
        self.assertEqual(plain, by_hand)


if __name__ == '__main__':
    unittest.main()
