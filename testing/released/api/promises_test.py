"""The tree offers all that the releases offered, and the check can tell when it does not."""

import re
import tempfile
import unittest
from pathlib import Path

from testing.released.api import promises
from testing.released.api.headers import Headers
from tools.lint import source_tree

SAMPLE = {
    'BUILD.bazel': 'cc_library(name = "node", visibility = ["//visibility:public"])',
    'board.h': '''namespace troupe {
        struct board { bool full() const; };
        struct unrelated {};
        /* board.h */ }''',
    'node.h': '''#include "board.h"
        #define TROUPE_MACRO
        namespace troupe {
        enum class mode { stale, lease };
        struct options { int id; int port; };
        struct machine { virtual void apply(int); };
        class node { public: board* look(); void put(options, int n = 1); void put(char); };
        template <class T> T spawn(T seed);
        void stop();
        }'''}


class Releases(unittest.TestCase):
    def test_the_tree_offers_all_that_they_offered(self):
        promised = {line for lines in promises.recorded().values() for line in lines
                    if not promises.is_excepted(line)}
        self.assertIn('troupe::observed::disk_full: () const -> bool', promised)
        if gone := promises.broken(source_tree.ROOT, promised):
            self.fail('\n'.join(['restore these (testing/released/api/README.md):', *gone]))

    def test_each_is_recorded(self):
        page = source_tree.read('tools/docs/upgrade.md')
        released = set(re.findall(r'^\| ([\d.]+) \| [0-9a-f]+ \|', page, re.MULTILINE))
        self.assertIn('0.4.0', released)
        self.assertLessEqual(released, set(promises.recorded()))


class Changes(unittest.TestCase):
    def setUp(self):
        self.root = self.enterContext(tempfile.TemporaryDirectory())
        self.write({})
        self.promised = Headers(self.root, ['node.h']).promised((), promises.is_excepted)
        self.promised.add('//:node: target')

    def write(self, changes):
        for name, text in SAMPLE.items():
            for old, new in changes.items():
                self.assertIn(old, ''.join(SAMPLE.values()))
                text = text.replace(old, new)
            Path(self.root, name).write_text(text)

    def broken(self):
        return {line.partition(': ')[0].removeprefix('troupe::')
                for line in promises.broken(self.root, self.promised)}

    def test_a_missing_header_is_found(self):
        Path(self.root, 'node.h').unlink()
        self.assertIn('node.h', self.broken())

    def test_incompatible_changes_are_found(self):
        for old, new, name in (
                ('"node"', '"other"', '//:node'),
                (':public', ':private', '//:node'),
                ('#define TROUPE_MACRO', '', 'TROUPE_MACRO'),
                ('void stop();', '', 'stop'),
                ('stop()', 'stop() = delete', 'stop'),
                ('bool full() const;', '', 'board::full'),
                ('full() const', 'full()', 'board::full'),
                ('bool full', 'void full', 'board::full'),
                (', lease', '', 'mode::lease'),
                ('int port', 'int first; int port', 'options::port'),
                ('void put(char)', 'private: void put(char)', 'node::put'),
                ('n = 1', 'n', 'node::put'),
                ('T seed', 'T seed, int', 'spawn'),
                ('apply(int)', 'apply(int, int n = 0)', 'machine::apply'),
                ('apply(int)', 'apply(int) = 0', 'machine')):
            with self.subTest(old=old, new=new):
                self.write({old: new})
                self.assertEqual(self.broken(), {name})

    def test_compatible_changes_pass(self):
        for changes in (
                {'struct unrelated {};': ''},
                {'void stop();': '', '/* board.h */': 'void stop();'},
                {'struct board': 'struct base', '/* board.h */': 'struct board : base {};'},
                {'struct board': 'struct panel', '/* board.h */': 'using board = panel;'},
                {'stop()': 'stop(bool now = false)', 'look()': 'look() const'},
                {'put(options': 'put(const options&'},
                {'T> T spawn(T seed': 'U> U spawn(U from'},
                {'lease': 'lease, follower', 'int port;': 'int port; int last;'}):
            with self.subTest(changes):
                self.write(changes)
                self.assertEqual(self.broken(), set())


if __name__ == '__main__':
    unittest.main()
