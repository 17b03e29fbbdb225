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
        struct queue { static const int bound = 1; void push(); };
        void log_to(int);
        /* board.h */ }''',
    'id.h': '#pragma once\nnamespace troupe { struct id {}; }',
    'node.h': '''#include "board.h"
        #include "id.h"
        #define TROUPE_MACRO
        namespace troupe {
        enum class mode { stale, lease };
        struct options { int id; int port; };
        struct machine { virtual void apply(int); };
        class node { public: board* look(); void put(options, int n = 1); void put(char); };
        template <class T> T spawn(T seed);
        void stop();  // drops up to queue::bound writes
        }'''}


class Releases(unittest.TestCase):
    def test_the_tree_offers_all_that_they_offered(self):
        promised = {line for lines in promises.recorded().values() for line in lines
                    if not promises.is_excepted(line)}
        self.assertIn('troupe::observed::disk_full: () const -> bool', promised)
        self.assertIn('troupe::intake: in actors/raft.h', promised)
        if gone := promises.broken(source_tree.ROOT, promised):
            self.fail('\n'.join(['restore these (testing/released/api/README.md):', *gone]))

    def test_each_is_recorded(self):
        page = source_tree.read('tools/docs/reference/upgrade.md')
        released = set(re.findall(r'^\| ([\d.]+) \| [0-9a-f]+ \|', page, re.MULTILINE))
        self.assertIn('0.4.0', released)
        self.assertLessEqual(released, set(promises.recorded()))


class Changes(unittest.TestCase):
    def setUp(self):
        self.root = self.enterContext(tempfile.TemporaryDirectory())
        self.write({})
        self.promised = Headers(self.root, ['node.h', 'id.h']).promised(
            (), promises.is_excepted, manual='Call `log_to(2)`. The rest is unrelated.')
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

    def test_a_name_that_no_longer_comes_with_its_header_is_found(self):
        moved = {'void log_to(int);': '', 'struct id {};': 'void log_to(int);'}
        self.write(moved)
        self.assertEqual(self.broken(), {'id'})
        self.write(moved | {'#include "id.h"': ''})
        self.assertEqual(self.broken(), {'id', 'log_to', 'node.h'})

    def test_incompatible_changes_are_found(self):
        for old, new, name in (
                ('"node"', '"other"', '//:node'),
                (':public', ':private', '//:node'),
                ('#define TROUPE_MACRO', '', 'TROUPE_MACRO'),
                ('void stop();', '', 'stop'),
                ('stop()', 'stop() = delete', 'stop'),
                ('static const int bound = 1;', '', 'queue::bound'),
                ('void log_to(int);', '', 'log_to'),
                ('#include "id.h"', '', 'node.h'),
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
                {'void push();': ''},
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
