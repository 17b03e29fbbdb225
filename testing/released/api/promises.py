"""Reads the recorded lists, and finds the lines that a tree no longer offers."""

import ast
import functools
import re
from pathlib import Path

from testing.released.api.headers import NAME, Headers
from tools.lint import source_tree

HERE = Path(source_tree.ROOT, 'testing/released/api')


def read(file: Path) -> set[str]:
    return {line for line in file.read_text('utf-8').splitlines() if line and line[0] != '#'}


def recorded() -> dict[str, set[str]]:
    """What each release has added."""
    return {file.stem: read(file) for file in sorted(HERE.glob('releases/*.txt'))}


@functools.cache
def _exceptions() -> re.Pattern[str]:
    return re.compile('|'.join(read(HERE / 'exceptions.txt')))


def is_excepted(line: str) -> bool:
    return bool(_exceptions().search(line))


def is_public(root: str, label: str) -> bool:
    package, _, name = label.removeprefix('//').partition(':')
    build = Path(root, package, 'BUILD.bazel')
    wanted = {f"name='{name or build.parent.name}'", "visibility=['//visibility:public']"}
    return build.exists() and any(
        isinstance(node, ast.Call) and wanted <= set(map(ast.unparse, node.keywords))
        for node in ast.walk(ast.parse(build.read_text('utf-8'))))


def _subjects(lines: set[str], suffix: str) -> list[str]:
    return sorted(line.removesuffix(suffix) for line in lines if line.endswith(suffix))


def broken(root: str, promised: set[str]) -> list[str]:
    offered = Headers(root, _subjects(promised, ': header')).offered()
    offered |= {f'{label}: target' for label in _subjects(promised, ': target')
                if is_public(root, label)}
    # Each of these qualifiers only allows more calls.
    offered |= {line.replace(' static ->', ' const ->') for line in offered}
    offered |= {re.sub(' (const|implicit) ->', ' ->', line) for line in offered}
    aliases = dict(line.split(': alias of ') for line in offered if ': alias of troupe::' in line)

    def resolved(name: str) -> str:
        """A type may have moved, and left an alias behind."""
        scope, _, last = name.rpartition('::')
        name = f'{resolved(scope)}::{last}' if scope else name
        return aliases.get(name, name)

    def normal(line: str) -> str:
        subject, _, fact = line.partition(': ')
        subject = subject if fact.startswith('alias of') else resolved(subject)
        return subject + ': ' + NAME.sub(lambda found: resolved(found[0]), fact)

    return sorted(line for line in promised - offered if normal(line) not in offered)
