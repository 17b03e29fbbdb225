"""The documents agree with each other and with the sources."""

import errno
import os
import re
import unittest

from tools.lint import source_tree

_FENCED = re.compile(r'^ *```.*?^ *```', re.DOTALL | re.MULTILINE)
# Comments and characters are matched too, so that a quote in one begins no string.
_CPP_TOKEN = re.compile(r'''//.*|'(?:[^'\\]|\\.)'|((?:"(?:[^"\\\n]|\\.)*"\s*)+)''')
_CUT = re.compile(r'^ *// (?:\.\.\.|…)$', re.MULTILINE)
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


def code_lines(text):
    """Without indentation and blank lines, and with a line break before and after each."""
    return ''.join(f'\n{line.strip()}\n' for line in text.splitlines() if line.strip())


def stale_excerpts(page, tree):
    """For each code block marked `from:`, the first line that does not come next in its source.
    A line `// ...` stands for any lines."""
    for source, excerpt in re.findall(r'<!-- from: (\S+) -->\n```\w+\n(.*?)```', page, re.DOTALL):
        rest = code_lines(tree[source])
        for piece in _CUT.split(excerpt):
            if code_lines(piece) not in rest:
                lines = piece.splitlines()
                yield next(line for count, line in enumerate(lines, 1)
                           if code_lines('\n'.join(lines[:count])) not in rest)
                break
            rest = rest[rest.index(code_lines(piece)) + len(code_lines(piece)):]


class DocsTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tree = {path: source_tree.read(path) for path in source_tree.source_files()}
        cls.pages = [path for path in cls.tree if path.endswith('.md')]

    def test_links_and_anchors_resolve(self):
        broken = [(path, link) for path in self.pages for link in broken_links(path, self.tree)]
        self.assertEqual(broken, [])

    def test_the_index_lists_every_page(self):
        manual = {os.path.relpath(path, 'tools/docs') for path in self.pages
                  if path.startswith('tools/docs/')}
        listed = set(relative_links(self.tree['tools/docs/README.md']))
        self.assertEqual(manual - listed, {'README.md'})

    def test_every_flag_of_ctl_is_documented(self):
        flags = set(re.findall(r'ABSL_FLAG\(\s*[^,]+,\s*(\w+)', self.tree['tools/ctl/main.cc']))
        self.assertIn('tls_ca', flags)
        documented = set(re.findall(r'`--(\w+)', self.tree['tools/docs/reference/ctl.md']))
        self.assertEqual(flags - documented, set())

    def test_the_upgrade_page_has_the_current_version(self):
        version, = re.findall(r'version = "(.*)"', self.tree['actors/protocol/messages/version.h'])
        self.assertIn(f'\n### To {version}\n', self.tree['tools/docs/reference/upgrade.md'])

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

    def test_the_readme_and_the_tutorial_have_whole_files(self):
        tutorial = 'tools/docs/guide/tutorial.md'
        for page, name in (('README.md', 'counter.cc'), (tutorial, 'wallet/wallet.h'),
                           (tutorial, 'wallet/main.cc'), (tutorial, 'wallet/wallet_test.cc')):
            _, _, code = self.tree[f'tools/examples/{name}'].partition('\n')  # after its comment
            self.assertIn(f'```cpp\n{code}```', self.tree[page])

    def test_troubleshooting_quotes_messages_of_the_sources(self):
        messages = quoted_messages(self.tree['tools/docs/reference/troubleshooting.md'])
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
        pages = (self.tree['tools/docs/reference/monitoring.md'] +
                 self.tree['tools/docs/layers/groups.md'])
        listed = set(re.findall(f'`({name})[`{{]', pages))
        self.assertIn('troupe_info', exported)
        self.assertEqual(exported, listed)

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
