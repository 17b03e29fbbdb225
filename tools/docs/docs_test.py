"""The documents agree with each other and with the sources."""

import errno
import os
import re
import unittest

from tools.lint import source_tree

_FENCED = re.compile(r'^ *```.*?^ *```', re.DOTALL | re.MULTILINE)
# Comments and characters are matched too, so that a quote in one begins no string.
_CPP_TOKEN = re.compile(r'''//.*|'(?:[^'\\]|\\.)'|((?:"(?:[^"\\\n]|\\.)*"\s*)+)''')
_TEST_CODE = re.compile(r'^testing/|_test\.|/test_|_fixture\.')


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


def product_strings(tree):
    """The C++ string literals outside tests, with adjacent ones joined."""
    return [re.sub(r'(?<!\\)"\s*"', '', literal.strip()[1:-1])
            for path, text in tree.items()
            if path.endswith(('.cc', '.h')) and not _TEST_CODE.search(path)
            for literal in _CPP_TOKEN.findall(text) if literal]


def quoted_messages(page):
    first_cells = re.findall(r'^\| (.*?) \|', page, re.MULTILINE)
    return [message for cell in first_cells for message in re.findall('`(.*?)`', cell)]


def is_assembled(text, strings):
    """Whether the text is a sequence of whole strings, with spaces between them."""
    return text in strings or any(
        text[:space.start()] in strings and is_assembled(text[space.end():], strings)
        for space in re.finditer(' ', text))


def missing_messages(messages, tree):
    """Those with a fixed part that neither the product nor the C library prints."""
    strings = {*map(str.strip, product_strings(tree)), *map(os.strerror, errno.errorcode)}

    def is_printed(part):
        return any(part in string for string in strings) or is_assembled(part, strings)

    return [message for message in messages
            if not all(is_printed(part.strip(' :')) for part in re.split(r'<\w+>|…', message))]


def stale_excerpts(page, tree):
    """The lines of code blocks marked `from:` that their source does not have."""
    for source, excerpt in re.findall(r'<!-- from: (\S+) -->\n```\w+\n(.*?)```', page, re.DOTALL):
        lines = {line.strip() for line in tree[source].splitlines()}
        yield from (line for line in excerpt.splitlines() if line.strip() not in lines)


class DocsTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tree = {path: source_tree.read(path) for path in source_tree.source_files()}
        cls.pages = [path for path in cls.tree if path.endswith('.md')]

    def test_links_and_anchors_resolve(self):
        broken = [(path, link) for path in self.pages for link in broken_links(path, self.tree)]
        self.assertEqual(broken, [])

    def test_both_tables_list_every_page(self):
        manual = {os.path.basename(path) for path in self.pages if path.startswith('tools/docs/')}
        in_readme = self.tree['README.md'].split('## Manual')[1]
        for table in self.tree['tools/docs/README.md'], in_readme:
            listed = {link.removeprefix('tools/docs/') for link in relative_links(table)}
            self.assertEqual(manual - listed, {'README.md'})

    def test_every_flag_of_ctl_is_documented(self):
        flags = set(re.findall(r'ABSL_FLAG\(\s*[^,]+,\s*(\w+)', self.tree['tools/ctl/main.cc']))
        self.assertIn('tls_ca', flags)
        documented = set(re.findall(r'`--(\w+)', self.tree['tools/docs/ctl.md']))
        self.assertEqual(flags - documented, set())

    def test_the_upgrade_page_has_the_current_version(self):
        version, = re.findall(r'version = "(.*)"', self.tree['actors/protocol/messages/version.h'])
        self.assertIn(f'\n### To {version}\n', self.tree['tools/docs/upgrade.md'])

    def test_excerpts_are_in_their_sources(self):
        stale = [(path, line) for path in self.pages
                 for line in stale_excerpts(self.tree[path], self.tree)]
        self.assertEqual(stale, [])
        page = '<!-- from: a.cc -->\n```cpp\nkept;\ngone;\n```'
        self.assertEqual(list(stale_excerpts(page, {'a.cc': '  kept;'})), ['gone;'])

    def test_the_readme_has_the_whole_bank(self):
        _, include, rest = self.tree['tools/examples/bank.cc'].partition('#include')
        self.assertIn(f'```cpp\n{include}{rest}```', self.tree['README.md'])

    def test_troubleshooting_quotes_messages_of_the_sources(self):
        messages = quoted_messages(self.tree['tools/docs/troubleshooting.md'])
        self.assertIn('NOLEADER', messages)
        self.assertEqual(missing_messages(messages, self.tree), [],
                         'write text that varies as <name> or …')

    def test_other_pages_quote_log_lines_of_the_sources(self):
        messages = [re.sub(r'\b(?:\d+|N)\b', '…', message)
                    for path in self.pages if path.startswith('tools/docs/')
                    for message in re.findall(r'\b(?:logs?|lines?)\s+`([^`]* [^`]*)`',
                                              self.tree[path])]
        self.assertIn('spans were dropped', messages)
        self.assertEqual(missing_messages(messages, self.tree), [])

    def test_the_reference_lists_exactly_the_exported_metrics(self):
        name = r'(?:troupe|process)_\w+'
        http = {path: text for path, text in self.tree.items()
                if path.startswith(('tools/node/redis_', 'actors/operations/monitoring/',
                                    'actors/hosts/monitoring/'))}
        exported = {string for string in product_strings(http) if re.fullmatch(name, string)}
        pages = self.tree['tools/docs/monitoring.md'] + self.tree['tools/docs/groups.md']
        listed = set(re.findall(f'`({name})[`{{]', pages))
        self.assertIn('troupe_info', exported)
        self.assertEqual(exported, listed)

    def test_the_safety_arguments_name_tests_and_mutants_that_exist(self):
        page = self.tree['tools/docs/differences.md'] + self.tree['actors/core/README.md']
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
