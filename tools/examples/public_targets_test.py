"""What other workspaces need of the public targets, checked without a later Bazel."""

import pathlib
import re
import unittest

# Bazel links a test's data to the source tree, so the file's real path leads there.
_ROOT = pathlib.Path('WORKSPACE').resolve().parent
_REMOVED_FROM_BAZEL_9 = (r'(?<![\w.])(?:native\.)?(?:cc|proto|py|sh)_\w+(?=\()'
                         r'|\b(?:CcInfo|cc_common)\b')


def query(name):
    labels = pathlib.Path('tools/examples', name).read_text('utf-8').split()
    return [label for label in labels if label.startswith('//')]


def read(label):
    """The text of a source file; empty for any other target."""
    path = _ROOT / label[2:].replace(':', '/')
    return path.read_text('utf-8') if path.is_file() else ''


def with_loaded_files(label):
    yield label
    for package, name in re.findall(r'^load\(\s*"(//[\w/]*)?(:.*?)"', read(label), re.MULTILINE):
        yield from with_loaded_files((package or label.split(':')[0]) + name)


def missing_loads(text):
    loaded = re.findall(r'"(\w+)"', ''.join(re.findall(r'\bload\([^)]*', text)))
    return set(re.findall(_REMOVED_FROM_BAZEL_9, re.sub('#.*', '', text))) - set(loaded)


class PublicTargetsTest(unittest.TestCase):

    def test_the_list_has_the_targets_of_the_manual(self):
        cells = re.findall(r'^\| `//[^|]*', read('//tools/docs:layers/embedding.md'), re.MULTILINE)
        self.assertTrue(cells)
        for package, name in re.findall(r'(//[\w/]+):?(\w*)', ''.join(cells)):
            self.assertIn(f'{package}:{name or package.split("/")[-1]}', query('public_targets'))

    def test_each_offers_the_prefixed_headers(self):
        self.assertEqual(query('without_prefix'), [])

    def test_a_missing_load_is_noticed(self):
        text = 'load(":a.bzl", "cc_test")\ncc_test()\nsh_test()\nnative.cc_test()\ndep[CcInfo]'
        self.assertEqual(missing_loads(text), {'sh_test', 'native.cc_test', 'CcInfo'})

    def test_their_packages_load_what_bazel_9_lacks(self):
        files = {label.split(':')[0] + ':BUILD.bazel' for label in query('public_dependencies')}
        files |= {f'//third_party/bazel:{name}' for name
                  in ['BUILD.bazel', 'caf_root.bzl', 'debian_abseil.bzl', 'protobuf.BUILD']}
        missing = {label: names for file in files for label in with_loaded_files(file)
                   if (names := missing_loads(read(label)))}
        self.assertFalse(missing, 'see "Other workspaces" in third_party/README.md')

    # If one of the next two fails, a file takes Debian's headers in place of the module's.
    def test_users_of_abseil_and_protobuf_depend_on_them(self):
        for library, header in [('abseil', 'absl/'), ('protobuf', r'google/protobuf/|.*\.pb\.h')]:
            users = [label for label in query(f'without_{library}')
                     if re.search(f'#include .({header})', read(label))]
            self.assertFalse(users, f'these need //third_party:{library}')

    def test_all_used_targets_of_abseil_are_listed(self):
        sources = ''.join(map(read, query('public_dependencies')))
        used = set()
        for folder, name in re.findall(r'#include .absl/([\w/]+)/(\w+)\.h', sources):
            # Most headers have a target of their own name.
            if folder in ('strings', 'time') and name not in ('cord', 'str_format'):
                name = folder
            used.add(f'{folder}:{"btree" if name.startswith("btree") else name}')
        listed = re.findall(r'"([\w/]+:\w+)"', read('//third_party:abseil.bzl'))
        self.assertFalse(used - set(listed), 'add them to third_party/abseil.bzl')


if __name__ == '__main__':
    unittest.main()
