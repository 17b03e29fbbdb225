"""The checks: each takes a file's path from the root and its text, and yields (line, problem)."""

import os
import re
from collections.abc import Iterable, Iterator

from tools.lint import cpp_text

MAX_FUNCTION_LINES = 70
# Only hints: a class that is cut into slices to fit is no easier to understand.
MANY_MEMBERS = 25
LONG_FILE = 400

Problems = Iterator[tuple[int, str]]

_CORE_FORBIDDEN = [
    (r'\bnow\s*\(\s*\)', 'a clock: `now` is handed in'),
    (r'\brandom_device\b', 'randomness: seeds are handed in'),
    (r'\bstd::j?thread\b|\bstd::this_thread\b', 'threads'),
    (r'\b(?:\w+_)?mutex\b|\babsl::Mutex\b', 'locks'),
    (r'\b(?:u|nano|clock_nano)?sleep(?:_for|_until)?\s*\(|\bSleepFor\b', 'sleeping'),
    (r'#\s*include\s*["<]caf/', 'CAF'),
    (r'#\s*include\s*<(?:fstream|filesystem|cstdio|(?:stdio|fcntl|unistd)\.h|sys/[^>]*)>',
     'file I/O'),
]

_INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*"([^"]+)"', re.MULTILINE)
_SLEEP = re.compile(r'(?<!\bw\.)\b(?:sleep_for|sleep_until|usleep|nanosleep|SleepFor|sleep)\s*\(')
# Split, so that this file does not find itself.
_LEFTOVER = re.compile(r'\b(?:TO' r'DO|FIX' r'ME|XX' r'X)\b')
_DECLARATION = re.compile(r'template\b|auto\b|(?!return\b)[\w:]+[*&]* +[\w\[:~]')
_USES_VALUE = re.compile(r'return\b|[^?]*(?:(?<![=!<>])=(?!=)|<<)')
_HOST_PATH = re.compile(r'(?<![\w.~/:-])/(?:work|home|root|tmp)(?=/|\b(?![/\w-]))')


def is_cpp(path: str) -> bool:
    return path.endswith(('.h', '.cc'))


def is_code(path: str) -> bool:
    name = path.rsplit('/', 1)[-1]
    return path.endswith(('.h', '.cc', '.py', '.sh', '.bzl', '.bazel', '.proto')) or '.' not in name


def is_setup_or_docs(path: str) -> bool:
    return path.endswith(('.md', '.bazel', '.bzl', '.bazelrc', '.sh')) or path == 'WORKSPACE'


def _matches(pattern: str | re.Pattern[str], text: str, message: str) -> Problems:
    for match in re.finditer(pattern, text):
        yield cpp_text.line_of(text, match.start()), message


def long_file(path: str, text: str) -> Problems:
    lines = len(text.splitlines())
    if (is_cpp(path) or path.endswith('.py')) and lines > LONG_FILE:
        yield lines, f'{lines} lines: is there a part that makes sense by itself?'


def class_members(path: str, text: str) -> Problems:
    if not is_cpp(path):
        return
    for line, name, members in cpp_text.classes(text):
        if len(members) > MANY_MEMBERS:
            yield line, (f'{name} has {len(members)} private data members: '
                         'do some change together, and make a class of their own?')


def function_length(path: str, text: str) -> Problems:
    if not is_cpp(path):
        return
    for first, last in cpp_text.functions(text):
        if last - first + 1 > MAX_FUNCTION_LINES:
            yield first, f'a function of {last - first + 1} lines; at most {MAX_FUNCTION_LINES}'


def core_is_pure(path: str, text: str) -> Problems:
    if not (is_cpp(path) and path.startswith('actors/core/')):
        return
    # An include's "path" is a literal to code_only, so those lines are looked at as they are.
    includes = re.sub(r'(?m)^(?!\s*#).*$', '', text)
    code = cpp_text.code_only(text)
    for pattern, what in _CORE_FORBIDDEN:
        yield from _matches(pattern, includes if 'include' in pattern else code,
                            f'the core is pure: {what} has no place in actors/core')


def then_has_error_handler(path: str, text: str) -> Problems:
    if not is_cpp(path):
        return
    code = cpp_text.code_only(text)
    if '/entity_client.h' in text:  # the callback of a pending_call gets the error too
        return
    for match in re.finditer(r'(?:\.|->)\s*then\s*\(', code):
        if _arguments(code, match.end()) == 1:
            yield (cpp_text.line_of(code, match.start()),
                   '`.then` without an error handler: an unhandled error ends the actor')


def _arguments(code: str, start: int) -> int:
    """How many arguments the call has whose opening parenthesis ends at `start`."""
    depth, commas, seen = 1, 0, False
    for char in code[start:]:
        depth += (char in '([{') - (char in ')]}')
        if depth == 0:
            break
        seen = seen or not char.isspace()
        commas += char == ',' and depth == 1
    return commas + seen


def operators_are_no_statements(path: str, text: str) -> Problems:
    """For new files only."""
    if not is_cpp(path):
        return
    for offset, outline in cpp_text.statements(text):
        if _DECLARATION.match(outline):
            continue
        if ',' in outline:
            yield cpp_text.line_of(text, offset), '`,` hides a step: write two statements'
        elif '?' in outline and not _USES_VALUE.match(outline):
            yield cpp_text.line_of(text, offset), '`?:` whose value is not used: write `if`'


def tests_never_sleep(path: str, text: str) -> Problems:
    if path.endswith('_test.cc') or (path.startswith('testing/') and is_cpp(path)):
        yield from _matches(_SLEEP, cpp_text.code_only(text),
                            'tests never sleep: use virtual time, or wait for the event itself')


def ctl_escapes_its_output(path: str, text: str) -> Problems:
    writers = ('common/command.cc', 'common/progress.cc', 'backup/backup.cc')
    if is_cpp(path) and path.startswith('tools/ctl/') and not path.endswith(writers):
        yield from _matches(r'\b(?:cout|cerr|clog|f?printf|f?puts|fwrite|F?PrintF)\b',
                            cpp_text.code_only(text),
                            'ctl prints through common/command.h, which escapes control codes')


def nothing_left_over(path: str, text: str) -> Problems:
    if is_code(path):
        yield from _matches(_LEFTOVER, text, 'finish it, or write it down as a decision')


def no_host_paths(path: str, text: str) -> Problems:
    if is_setup_or_docs(path):
        yield from _matches(_HOST_PATH, text, 'a path of one machine: others do not have it')


FILE_CHECKS = [
    function_length, core_is_pure, then_has_error_handler, tests_never_sleep,
    ctl_escapes_its_output, nothing_left_over, no_host_paths
]
HINTS = [long_file, class_members]


def folders_without_readme(paths: Iterable[str]) -> Iterator[str]:
    """A package is explained by its own README.md or its parent's. Yields those that are not."""
    present = set(paths)
    for path in sorted(present):
        folder, _, name = path.rpartition('/')
        if name == 'BUILD.bazel':
            parent = folder.rpartition('/')[0]
            if not {f'{folder}/README.md'.lstrip('/'), f'{parent}/README.md'} & present:
                yield folder or '.'


def included_by(path: str, texts: dict[str, str]) -> list[str]:
    """The paths from the root of what a file includes in quotes. Its own folder is tried first."""
    names = _INCLUDE.findall(texts.get(path, ''))
    return [_beside(path, name) if _beside(path, name) in texts else name for name in names]


def _beside(path: str, name: str) -> str:
    return os.path.normpath(os.path.join(os.path.dirname(path), name))


def public_includes(texts: dict[str, str], public: set[str]) -> Iterator[tuple[str, int, str]]:
    """Checks the rule of proto/include/README.md. Yields (path, line, problem)."""
    for path in sorted(public):
        for found in _INCLUDE.finditer(texts[path]):
            if _beside(path, found[1]) not in public:
                yield (path, cpp_text.line_of(texts[path], found.start()),
                       f'"{found[1]}" is no relative path of a header in proto/include/headers.bzl')


def folder_cycles(texts: dict[str, str]) -> Iterator[str]:
    """Yields the pairs of folders whose product code includes each other, unless one is inside."""
    uses = {(path.rpartition('/')[0], header.rpartition('/')[0]): path
            for path in texts
            if path.endswith(('.h', '.cc')) and not re.search(r'_test\.cc$|fixture|bench', path)
            for header in included_by(path, texts) if '/' in header}
    for (a, b), path in sorted(uses.items()):
        if a < b and (b, a) in uses and not b.startswith(a + '/'):
            yield f'{a} and {b} include each other: see {path} and {uses[b, a]}'


def all_included_by(paths: Iterable[str], texts: dict[str, str]) -> set[str]:
    """What these files include in quotes, however indirectly."""
    seen: set[str] = set()
    todo = list(paths)
    while todo:
        included = set(included_by(todo.pop(), texts))
        todo += included - seen
        seen |= included
    return seen


def lone_headers(texts: dict[str, str], older: set[str]) -> set[str]:
    """The new headers that no new source includes."""
    sources = [path for path in texts if path.endswith('.cc') and path not in older]
    headers = {path for path in texts if path.endswith('.h')}
    return headers - older - all_included_by(sources, texts)


_JOINED = re.compile(r'\bas_one\([^[]*\[(.*?)\]', re.DOTALL)


def _joined_files(texts: dict[str, str]) -> Iterator[list[str]]:
    """The groups of files that Bazel or CMake compiles as one."""
    for path, text in texts.items():
        folder, _, name = path.rpartition('/')
        if name == 'BUILD.bazel':
            for group in _JOINED.findall(text):
                yield [f'{folder}/{file}' for file in re.findall(r'"([^"]+)"', group)]
        elif name == 'files.cmake':
            yield from (unit.split() for unit in re.findall(r'"([^"]+\.cc)"', text))


def joined_names(texts: dict[str, str]) -> Iterator[tuple[str, int, str]]:
    """A function that a file keeps to itself is no other's in the files that are compiled with it.

    They would be overloads, and a call could change its meaning silently. Tests are left alone:
    they show it. Takes {path: text}, yields (path, line, problem).
    """
    neighbours: dict[str, set[str]] = {}
    for group in _joined_files(texts):
        files = {file for file in group if file in texts and not file.endswith('_test.cc')}
        for file in files:
            neighbours.setdefault(file, set()).update(files - {file})
    own = {file: cpp_text.own_functions(texts[file]) for file in neighbours}
    for file, others in sorted(neighbours.items()):
        code = cpp_text.code_only(texts[file])
        owners = {function: other for other in sorted(others) for function in own[other]}
        for call in re.finditer(r'(?<![\w.>:~])(\w+)\(', code):
            if other := owners.pop(call[1], None):
                yield (file, cpp_text.line_of(code, call.start()),
                       f'{call[1]}() may be that of {other}, which is compiled with it')


_NAMESPACE_OR_TYPE = re.compile(
    r'^namespace ([\w:]*) ?\{$|^(\})  // namespace|^(?:struct|class) (\w+)(?: final)? [:{]',
    re.MULTILINE)


def types_defined_twice(texts: dict[str, str]) -> Iterator[tuple[str, int, str]]:
    """No two types of the namespace troupe have one name: the linker would mix their functions.

    Takes {path: text}, yields (path, line, problem).
    """
    first: dict[str, str] = {}
    for path, text in texts.items():
        scopes: list[str] = []
        for found in _NAMESPACE_OR_TYPE.finditer(text if is_cpp(path) else ''):
            opened, closed, name = found.groups()
            if opened is not None:
                scopes.append(opened)
            elif closed:
                scopes = scopes[:-1]
            elif scopes and all(scopes) and scopes[0].startswith('troupe'):
                name = '::'.join([*scopes, name])
                if first.setdefault(name, path) != path:
                    yield (path, cpp_text.line_of(text, found.start()),
                           f'{name} is also defined in {first[name]}')


SCENARIOS = 'testing/scenarios.md'
_SCENARIO = re.compile(r'\b[Ss]cenarios? (\d+(?:(?:-|, and | and |,(?:\s+(?://|#))? )\d+)*)')
_SCENARIO_ROW = re.compile(r'^\| (\d+) \|.*\|(.*)\|$', re.MULTILINE)


def scenarios(texts: dict[str, str]) -> Iterator[tuple[str, int, str]]:
    """Comments and testing/scenarios.md agree. Takes {path: text}, yields (path, line, problem)."""
    code = {path: text for path, text in texts.items() if is_code(path)}
    rows = {int(row[1]): row for row in _SCENARIO_ROW.finditer(texts[SCENARIOS])}
    for path, text in code.items():
        for comment in _SCENARIO.finditer(text):
            for first, last in re.findall(r'(\d+)(?:-(\d+))?', comment[1]):
                for number in range(int(first), int(last or first) + 1):
                    if number not in rows:
                        line = cpp_text.line_of(text, comment.start())
                        yield path, line, f'scenario {number} is not in {SCENARIOS}'
    known = set(re.findall(r'\w+', '\n'.join(code.values())))
    for row in rows.values():
        for test in re.findall(r'`([^`]+)`', row[2]):
            if not known.issuperset(test.split('.')):
                line = cpp_text.line_of(texts[SCENARIOS], row.start())
                yield SCENARIOS, line, f'there is no test {test}'
