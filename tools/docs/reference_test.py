"""The reference has exactly the commands, flags, errors and metrics that the code has."""

import re
import unittest

from tools.docs.quotes import first_cells, is_product, quoted_messages, without_comments
from tools.lint import source_tree

_CTL = 'tools/docs/reference/ctl.md'
_ERRORS = 'tools/docs/reference/errors.md'
_MONITORING = 'tools/docs/reference/monitoring.md'
_METRIC = r'(?:troupe|process)_\w+'
_STATUS = r'\b[2-5]\d\d\b'
# The folders whose code answers at the API port.
_API = ('actors/operations/api/', 'actors/operations/http/', 'actors/programs/api/',
        'actors/entities/api/', 'actors/entities/workflows/')


def code(tree, folders=''):
    return '\n'.join(without_comments(text) for path, text in tree.items()
                     if path.startswith(folders) and is_product(path))


def section(page, heading):
    return page.split(f'\n## {heading}\n')[1].split('\n## ')[0]


# Each of these checks returns what the page lists, and what the code has.

def ctl_commands(tree):
    ctl = code(tree, 'tools/ctl/')
    lists = re.findall(r'_commands\(\) \{\n +static .*?\};', ctl, re.DOTALL)
    synopses = set(re.findall(r'\{\s*"(.*?)",', ''.join(lists).replace('...', '…')))
    words, = re.findall(r'"use: entities \[(.*)\]"', re.sub(r'"\s+"', '', ctl))
    synopses.remove('entities [WORD]…')
    synopses |= {'entities', *(f'entities {word}' for word in words.split(' | '))}
    listed = quoted_messages(section(tree[_CTL], 'Commands'))
    return {synopsis.replace('\\|', '|') for synopsis in listed}, synopses


def ctl_flags(tree):
    flags = re.findall(r'ABSL_FLAG\(\s*[^,]+,\s*(\w+)', code(tree, 'tools/ctl/'))
    return set(quoted_messages(section(tree[_CTL], 'Flags'))), {f'--{flag}' for flag in flags}


def error_codes(tree):
    enum, = re.findall(r'enum class raft_errc .*?\{(.*?)\}', code(tree, 'actors/'), re.DOTALL)
    listed = set(quoted_messages(section(tree[_ERRORS], 'Codes')))
    return listed - {'raft_errc'}, set(re.findall(r'(\w+) =', enum)) - {'none'}


def http_statuses(tree):
    """Any number from 201 to 599 in the API's code is a status, unless it is a size or a time."""
    lines = [line for line in re.sub(r'".*?"', '', code(tree, _API)).splitlines()
             if not re.search('seconds|constexpr size_t', line)]
    listed = re.findall(_STATUS, ' '.join(first_cells(section(tree[_ERRORS], 'HTTP statuses'))))
    return set(listed), set(re.findall(_STATUS, '\n'.join(lines))) - {'200'}


def metrics(tree):
    """In the code, the name of a metric is an argument that its help text follows."""
    exported = re.findall(rf'"({_METRIC})",\s*"', code(tree))
    return set(re.findall(f'`({_METRIC})[`{{]', tree[_MONITORING])), set(exported)


def differences(check, tree):
    """What only the page has, and what only the code has."""
    listed, in_code = check(tree)
    return sorted(listed - in_code), sorted(in_code - listed)


class ReferenceTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tree = {path: source_tree.read(path) for path in source_tree.source_files()}

    def assert_exact(self, check, page, source, name, other):
        """Also renames `name` to `other` on either side, which the check must notice."""
        self.assertEqual(differences(check, self.tree), ([], []), '(only listed, only in the code)')
        for path in (page, source):
            changed = {**self.tree, path: self.tree[path].replace(name, other)}
            self.assertNotEqual(differences(check, changed), ([], []), path)

    def test_the_commands_of_ctl(self):
        self.assert_exact(ctl_commands, _CTL, 'tools/ctl/groups/group_commands.cc',
                          'unpin GROUP', 'unpin GROUP ID')

    def test_the_flags_of_ctl(self):
        self.assert_exact(ctl_flags, _CTL, 'tools/ctl/main.cc', 'tls_ca', 'tls_cas')

    def test_the_error_codes(self):
        self.assert_exact(error_codes, _ERRORS, 'actors/protocol/messages/errors.h',
                          'too_large', 'too_big')

    def test_the_http_statuses(self):
        self.assert_exact(http_statuses, _ERRORS, 'actors/programs/api/json_message.cc',
                          '507', '508')

    def test_the_metrics(self):
        self.assert_exact(metrics, _MONITORING, 'actors/entities/replica/entity_metrics.cc',
                          'troupe_entity_rows', 'troupe_rows')


if __name__ == '__main__':
    unittest.main()
