"""The aspect new_files finds new files by itself."""

import unittest


class NewFilesTest(unittest.TestCase):

    def test_looks_at_every_new_file_and_at_older_sources_only_in_the_library(self):
        # The targets are in BUILD.bazel. All but the sample are older.
        with open('tools/lint/looked_at.txt', encoding='utf-8') as file:
            self.assertEqual(set(file.read().split()), {
                'tools/lint/as_one/sample.cc',  # with sample.h
                'tools/lint/lone_sample.h',
                'proto/ids.cc',
            })


if __name__ == '__main__':
    unittest.main()
