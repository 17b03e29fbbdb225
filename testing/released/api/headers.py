"""Parses headers with libclang, and lists what they offer."""

import collections
import os
import re
from pathlib import Path
from typing import Callable, Iterable, Iterator, Sequence

from clang.cindex import Cursor, Diagnostic, TranslationUnit  # type: ignore
from clang.cindex import CursorKind as Kind

from testing.released.api import declarations

# A name in the namespace troupe, or the path of a header, with what belongs to it.
Table = dict[str, set[str]]
NAME = re.compile(r'troupe(?:::\w+)+')
# What cannot be a word of prose: `a::b` or `a_b`, but no path.
CODE_WORD = re.compile(r'(?<![\w./-])\w+(?:(?:::|_)\w+)+(?!\w|\.h)')


def closure(start: Iterable[str], successors: Callable[[str], Iterable[str]]) -> set[str]:
    reached, new = set[str](), set(start)
    while new:
        reached |= new
        new = {successor for item in new for successor in successors(item)} - reached
    return reached


def subject(line: str) -> str:
    return line.partition(': ')[0]


def is_found_by_argument(name: str) -> bool:
    return bool(declarations.FOUND_BY_ARGUMENT.match(name.rpartition('::')[2]))


class Headers:
    def __init__(self, root: str, paths: Sequence[str]) -> None:
        self._root = os.path.abspath(root) + '/'
        self._paths = [path for path in paths if os.path.exists(self._root + path)]
        self._includes: Table = collections.defaultdict(set)
        self._names: Table = collections.defaultdict(set)
        self._lines: Table = collections.defaultdict(set)
        self._cursors: dict[str, list[Cursor]] = collections.defaultdict(list)
        source = ''.join(f'#include "{self._root}{path}"\n' for path in self._paths)
        unit = TranslationUnit.from_source(
            'all.cc', ['-std=c++20', '-w', '-I' + self._root], [('all.cc', source)],
            TranslationUnit.PARSE_SKIP_FUNCTION_BODIES | TranslationUnit.PARSE_INCOMPLETE
            | TranslationUnit.PARSE_DETAILED_PROCESSING_RECORD)
        if errors := [str(d) for d in unit.diagnostics if d.severity >= Diagnostic.Error]:
            raise ValueError('\n'.join(errors))
        for cursor in unit.cursor.get_children():
            self._read_global(cursor)

    def offered(self) -> set[str]:
        """All that a program can use, supported or not."""
        places = self._places(self._includes.__getitem__, self._lines)
        return places.union(*self._lines.values())

    def promised(self, documented: Sequence[str], is_excepted: Callable[[str], bool],
                 manual: str = '') -> set[str]:
        """What the headers declare, the `documented` headers and names, and their types. Also
        what the headers' comments or the `manual` name."""
        def lines(name: str) -> list[str]:
            return [line for line in self._lines.get(name, ()) if not is_excepted(line)]

        def mentions(name: str) -> Iterator[str]:
            if (kept := lines(name)) and not is_found_by_argument(name):
                yield from NAME.findall(' '.join(line.partition(': ')[2] for line in kept))
                for cursor in self._cursors[name]:
                    yield from declarations.aliases_in(cursor)

        def includes(file: str) -> set[str]:
            return self._includes[file].difference(self._paths)

        named = self._named_in(manual)
        roots = [name for path in [*self._paths, *documented] for name in self._names[path]]
        names = closure([*roots, *documented, *named], mentions)
        # The mention of a member does not promise the rest of its class.
        members = {name: found for name in self._lines.keys() - names
                   if (found := [line for line in lines(name) if subject(line) in named])}
        places = self._places(includes, [*filter(lines, names), *members])
        listing = {line for line in places if not is_excepted(line)}.union(*members.values())
        for name in self._lines:
            if is_found_by_argument(name):
                listing |= {line for line in lines(name) if names >= set(NAME.findall(line)[1:])}
            elif name in names:
                listing.update(lines(name))
        return listing

    def _named_in(self, manual: str) -> set[str]:
        sources = ''.join(Path(self._root, path).read_text('utf-8') for path in self._paths)
        words = set(CODE_WORD.findall('\n'.join([manual, *re.findall('//.*', sources)])))
        # A word such as `begin_snapshot` means the member, not the internal message of that name.
        words -= {subject(line).rpartition('::')[2] for name, lines in self._lines.items()
                  for line in lines if subject(line) != name}
        return {'troupe::' + word.removeprefix('troupe::') for word in words}

    def _places(self, includes: Callable[[str], Iterable[str]], names: Iterable[str]) -> set[str]:
        """Which of the `names` and of the other headers each header brings."""
        places, wanted = set[str](), set(names)
        for path in self._paths:
            places.add(f'{path}: header')
            for file in closure([path], includes):
                places |= {f'{name}: in {path}' for name in self._names[file] & wanted}
                places |= {f'{path}: includes {other}'
                           for other in self._includes[file].intersection(self._paths)}
        return places

    def _path(self, file: object) -> str:
        return os.path.normpath(str(file)).removeprefix(self._root)

    def _read_global(self, cursor: Cursor) -> None:
        if cursor.kind == Kind.INCLUSION_DIRECTIVE:
            path = self._path(cursor.location.file)
            if not os.path.isabs(path):
                self._includes[path].add(self._path(cursor.get_included_file()))
        elif cursor.kind == Kind.MACRO_DEFINITION and cursor.spelling.startswith('TROUPE_'):
            self._names[self._path(cursor.location.file)].add(cursor.spelling)
            self._lines[cursor.spelling].add(f'{cursor.spelling}: macro')
        elif cursor.kind == Kind.NAMESPACE and cursor.spelling == 'troupe':
            self._read_namespace('troupe', cursor)

    def _read_namespace(self, scope: str, namespace: Cursor) -> None:
        path = self._path(namespace.location.file)
        for cursor in namespace.get_children():
            name = f'{scope}::{cursor.spelling}'
            if cursor.kind == Kind.NAMESPACE:
                self._read_namespace(name, cursor)
            elif cursor.semantic_parent and cursor.semantic_parent.kind == Kind.NAMESPACE:
                if lines := set(declarations.lines(scope, cursor)):
                    self._names[path].add(name)
                    self._lines[name] |= lines
                    self._cursors[name].append(cursor)
