"""Each header, library, program and Python module that the tree uses comes from a package of
third_party/packages.txt, from one that it depends on, or from Debian's base. Whatever else is
installed does not count."""

import ast
import re
import subprocess
import sys
import unittest
from pathlib import Path

from tools.lint.source_tree import ROOT, read, source_files

# Only manual targets use these. packages.txt or their READMEs say what to install.
_MANUAL = {'bin/go', 'bin/h2load', 'bin/java', 'bin/llvm-cov-22', 'bin/llvm-profdata-22', 'bin/npm',
           'bin/clang++-22', 'bin/clang-tidy-22', 'bin/node', 'bin/wrk',
           'dist-packages/celery', 'dist-packages/django', 'dist-packages/limits'}
# These are required, but are no packages (third_party/README.md).
_LOCAL_TOOLS = {'bin/cmake', 'bin/g++'}
# These only look like programs of Debian.
_NO_PACKAGE = {'bin/accounts', 'bin/inf', 'bin/redis-server', 'bin/troupe-node'}
_OWN = ('actors', 'proto', 'storage', 'testing', 'tools', 'troupe')
_RUNNER = re.compile(r'subprocess\.\w+|self\.run_here|_run|_?output')


def dpkg_query(*words):
    return subprocess.check_output(['dpkg-query', *words], text=True).splitlines()


def with_dependencies(listed):
    """The installed packages that a bare system has after it has installed `listed`."""
    fields = ('${db:Status-Status};${binary:Package};${Priority};${Provides};'
              '${Pre-Depends},${Depends}\n')
    needs, by_name, wanted = {}, {}, [*listed, 'apt']
    for line in dpkg_query('--show', '--showformat', fields):
        without_versions = re.sub(r'\(.*?\)|:any| ', '', line)
        status, package, priority, provides, depends = without_versions.split(';')
        if status == 'installed':
            name = package.partition(':')[0]
            needs[package] = depends.split(',')
            for each in filter(None, [name, *provides.split(',')]):
                by_name.setdefault(each, []).append(package)
            if priority == 'required':
                wanted.append(name)
    found = set()
    while wanted:
        choices = [by_name[name] for name in wanted.pop().split('|') if name in by_name]
        for package in set(choices[0] if choices else []) - found:
            found.add(package)
            wanted += needs[package]
    return found


def offered_by(listed):
    """All endings of the paths of the packages' files, such as bin/ip or gmock/gmock.h."""
    paths = [re.sub(r'\.(so|a)$', '', path.replace('/sbin/', '/bin/')).split('/')
             for path in dpkg_query('--listfiles', *with_dependencies(listed))
             if not path.startswith(('/usr/share/', '/usr/src/'))]
    return {'/'.join(path[start:]) for path in paths for start in range(len(path))}


def program_of(node):
    """The program's name, if `node` is a call that runs one, or a list like a command."""
    if isinstance(node, ast.Call) and node.args and _RUNNER.fullmatch(ast.unparse(node.func)):
        return re.findall(r"^[(\[]?'([a-z][\w+-]*)'", ast.unparse(node.args[0]))
    if isinstance(node, ast.List):
        return re.findall(r"^\['([a-z][\w+-]*)', f?'-[a-z-]", ast.unparse(node))
    return []


def used_by(path, text):
    if path.endswith(('.h', '.cc')):
        for name in re.findall(r'^#include [<"](.+?)[>"]', text, re.M):
            is_own = name.split('/')[0] in _OWN or Path(ROOT, path).parent.joinpath(name).exists()
            for_caf_1 = name.startswith('caf/') and 'TROUPE_CAF_1' in text
            for_plugin = name.startswith(('clang/', 'c-family/', 'cp/', 'gcc-plugin.h'))
            is_optional = f'#if __has_include(<{name}>)' in text
            is_standard = re.fullmatch('[a-z_]+|cxxabi.h', name)
            if not (is_own or for_caf_1 or for_plugin or is_optional or is_standard):
                yield name
    elif path.endswith(('.bazel', '.bzl')):
        yield from (f'lib{name}' for name in re.findall(r'"-l([\w.+-]+)"', text))
    elif path.endswith('.py'):
        for name in re.findall(r'^(?:import|from(?= \S+ import)) (\w+)', text, re.M):
            if name not in (*sys.stdlib_module_names, *_OWN):
                yield f'dist-packages/{name}'
        for node in ast.walk(ast.parse(text)):
            yield from (f'bin/{name}' for name in program_of(node))
    elif path.endswith(('.service', '.sh')):
        yield from re.findall(r'/(bin/[\w+-]+)', text)


class PackagesTest(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        packages = read('third_party/packages.txt')
        cls.listed = set(re.findall(r'^([a-z]\S*)=(?!.* manual)', packages, re.M))
        cls.used = {name: path for path in source_files() for name in used_by(path, read(path))}

    def lacking(self, listed):
        offered = offered_by(listed) | _LOCAL_TOOLS | _MANUAL | _NO_PACKAGE
        return {name: path for name, path in self.used.items() if name not in offered}

    def test_all_that_the_tree_uses_comes_from_a_listed_package(self):
        self.assertEqual(self.lacking(self.listed), {})

    def test_a_package_that_is_installed_but_not_listed_is_noticed(self):
        left_out = {'libgmock-dev', 'libzmq3-dev', 'doxygen', 'python3-rq'}
        lacking = self.lacking(self.listed - left_out)
        for name in 'gmock/gmock.h', 'libzmq', 'bin/doxygen', 'dist-packages/rq':
            self.assertIn(name, lacking)


if __name__ == '__main__':
    unittest.main()
