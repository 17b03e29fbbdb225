"""The documents agree with each other and with the sources."""

import os
import re
import unittest

from tools.docs.quotes import missing_messages, quoted_messages, stale_excerpts
from tools.lint import source_tree

_FENCED = re.compile(r'^ *```.*?^ *```', re.DOTALL | re.MULTILINE)
_MAX_GUIDE_WORDS = 16_000


def anchors(page):
    headings = re.findall(r'^#+ (.*)', _FENCED.sub('', page), re.MULTILINE)
    return {re.sub(r'[^\w -]', '', heading.lower()).replace(' ', '-') for heading in headings}


def relative_links(page):
    prose = re.sub(r'`[^`]*`', '', _FENCED.sub('', page))
    return re.findall(r'\]\((?!\w+:)([^)\s]+)', prose)


def broken_links(path, tree):
    for link in relative_links(tree[path]):
        file, _, anchor = link.partition('#')
        target = os.path.normpath(os.path.join(os.path.dirname(path), file)) if file else path
        exists = target in tree or any(other.startswith(f'{target}/') for other in tree)
        if not exists or (anchor and anchor not in anchors(tree.get(target, ''))):
            yield link


def begins_with_an_example(page):
    """Whether a code block comes before the second heading of level two."""
    block = _FENCED.search(page)
    return bool(block) and len(re.findall('^## ', page[:block.start()], re.MULTILINE)) < 2


class DocsTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tree = {path: source_tree.read(path) for path in source_tree.source_files()}
        cls.pages = [path for path in cls.tree if path.endswith('.md')]
        cls.guide = [path for path in cls.pages if path.startswith('tools/docs/guide/')]

    def test_links_and_anchors_resolve(self):
        broken = [(path, link) for path in self.pages for link in broken_links(path, self.tree)]
        self.assertEqual(broken, [])

    def test_the_index_lists_every_page(self):
        manual = {os.path.relpath(path, 'tools/docs') for path in self.pages
                  if path.startswith('tools/docs/')}
        listed = set(relative_links(self.tree['tools/docs/README.md']))
        self.assertEqual(manual - listed, {'README.md'})

    def test_the_guide_is_short(self):
        words = {path: len(self.tree[path].split()) for path in self.guide}
        self.assertIn('tools/docs/guide/tutorial.md', words)
        self.assertLessEqual(sum(words.values()), _MAX_GUIDE_WORDS, words)

    def test_each_page_of_the_guide_begins_with_an_example(self):
        late = [path for path in self.guide if not begins_with_an_example(self.tree[path])]
        self.assertEqual(late, [])

    def test_a_late_or_missing_example_is_noticed(self):
        self.assertTrue(begins_with_an_example('# A\n## B\n### C\n```\nx\n```\n## D\n'))
        self.assertFalse(begins_with_an_example('# A\n## B\n## C\n```\nx\n```\n'))
        self.assertFalse(begins_with_an_example('# A\n`x`\n'))

    def test_the_changelog_and_the_table_of_releases_have_the_current_version(self):
        version, = re.findall(r'version = "(.*)"', self.tree['actors/protocol/messages/version.h'])
        self.assertIn(f'\n## {version}\n', self.tree['tools/docs/changelog.md'])
        self.assertIn(f'\n| {version} |', self.tree['tools/docs/reference/upgrade.md'])

    def test_excerpts_are_in_their_sources(self):
        stale = [(path, line) for path in self.pages
                 for line in stale_excerpts(self.tree[path], self.tree)]
        self.assertEqual(stale, [], 'mark each cut with a line "// ..."')

    def test_a_changed_line_and_an_unmarked_cut_are_noticed(self):
        def stale(*lines):
            page = '\n'.join(['<!-- from: a.cc -->', '```cpp', *lines, '```'])
            return list(stale_excerpts(page, {'a.cc': '  a;\n\n  b;\n  c;\n'}))
        self.assertEqual(stale('a;', 'b;'), [])
        self.assertEqual(stale('a;', '  // ...', 'c;'), [])
        self.assertEqual(stale('a;', 'gone;'), ['gone;'])
        self.assertEqual(stale('a;', '', 'c;'), ['c;'])
        self.assertEqual(stale('c;', '// ...', 'a;'), ['a;'])

    def test_the_first_pages_have_whole_files(self):
        tutorial = 'tools/docs/guide/tutorial.md'
        for page, name in (('README.md', 'counter.cc'), (tutorial, 'wallet/wallet.h'),
                           (tutorial, 'wallet/main.cc'), (tutorial, 'wallet/wallet_test.cc'),
                           ('tools/docs/layers/embedding.md', 'dictionary.cc')):
            code = re.sub(r'\A(//.*\n)+', '', self.tree[f'tools/examples/{name}'])
            self.assertIn(f'```cpp\n{code}```', self.tree[page])

    def test_troubleshooting_and_errors_quote_messages_of_the_sources(self):
        _, errors = self.tree['tools/docs/reference/errors.md'].split('\n## Messages\n')
        messages = quoted_messages(self.tree['tools/docs/reference/troubleshooting.md'] + errors)
        self.assertLessEqual({'NOLEADER', 'the host is drained'}, set(messages))
        self.assertEqual(missing_messages(messages, self.tree), [],
                         'write text that varies as <name> or …')

    def test_other_pages_quote_log_lines_of_the_sources(self):
        messages = [re.sub(r'\b(?:\d+|N)\b', '…', message)
                    for path in self.pages if path.startswith('tools/docs/')
                    for message in re.findall(r'\b(?:logs?|lines?)\s+`([^`]* [^`]*)`',
                                              self.tree[path])]
        self.assertIn('spans were dropped', messages)
        self.assertEqual(missing_messages(messages, self.tree), [])

    def test_the_safety_arguments_name_tests_and_mutants_that_exist(self):
        page = self.tree['tools/docs/internals/differences.md'] + self.tree['actors/core/README.md']
        code = re.sub(r'\s', '', ''.join(text for path, text in self.tree.items()
                                         if path.endswith('_test.cc')))
        tests = [f'({suite},{name})' for suite, name in re.findall(r'`(\w+_test)\.(\w+)`', page)]
        mutants = [f'name = "{name}"' for names in re.findall(r'mutants? (`.*)', page)
                   for name in re.findall(r'`(\w+)`', names)]
        self.assertTrue(tests and mutants)
        self.assertEqual([test for test in tests if test not in code], [])
        table = self.tree['testing/mutants/table.bzl']
        self.assertEqual([m for m in mutants if m not in table], [])

    def test_a_missing_file_or_anchor_is_noticed(self):
        tree = {'a/x.md': '[`a`](../y.md#exit-code-1) [b](y.md) [c](../y.md#comment) [d](#none) '
                          '[e](https://example.org) [f](../a) `[](code)`',
                'y.md': '## Exit (code 1)\n```\n# comment\n```\n'}
        self.assertEqual(list(broken_links('a/x.md', tree)), ['y.md', '../y.md#comment', '#none'])

    def test_a_message_in_a_comment_or_a_test_does_not_count(self):
        tree = {'a.cc': 'log << "the disk "\n  "of " << id << " is full";  // "is slow"',
                'a_test.cc': 'expect("is gone");'}
        missing = ['the disk of <id> is slow', 'is gone']
        self.assertEqual(missing_messages(['the disk of … is full', *missing], tree), missing)


if __name__ == '__main__':
    unittest.main()
