"""Finds what the manual quotes, and looks for it in the C++ sources."""

import errno
import os
import re
from collections.abc import Iterable, Iterator

Tree = dict[str, str]  # the text of each path

# Comments and characters are matched too, so that a quote in one begins no string.
_CPP_TOKEN = re.compile(r'''//.*|'(?:[^'\\]|\\.)'|((?:"(?:[^"\\\n]|\\.)*"\s*)+)''')
_CUT = re.compile(r'^ *// (?:\.\.\.|…)$', re.MULTILINE)
_TEST_CODE = re.compile(r'^testing/|_test\.|/test_|_fixture\.')


def is_product(path: str) -> bool:
    return path.endswith(('.cc', '.h')) and not _TEST_CODE.search(path)


def without_comments(source: str) -> str:
    return _CPP_TOKEN.sub(lambda token: '' if token[0].startswith('//') else token[0], source)


def product_strings(tree: Tree) -> list[str]:
    """The C++ string literals outside tests, with adjacent ones joined."""
    return [re.sub(r'(?<!\\)"\s*"', '', literal.strip()[1:-1])
            for path, text in tree.items() if is_product(path)
            for literal in _CPP_TOKEN.findall(text) if literal]


def first_cells(page: str) -> list[str]:
    return re.findall(r'^\| (.*?) \|', page, re.MULTILINE)


def quoted_messages(page: str) -> list[str]:
    return [message for cell in first_cells(page) for message in re.findall('`(.*?)`', cell)]


def is_assembled(text: str, strings: set[str]) -> bool:
    """Whether the text is a sequence of whole strings, with spaces between them."""
    return text in strings or any(
        text[:space.start()] in strings and is_assembled(text[space.end():], strings)
        for space in re.finditer(' ', text))


def missing_messages(messages: Iterable[str], tree: Tree) -> list[str]:
    """Those with a fixed part that neither the product nor the C library prints."""
    strings = {*map(str.strip, product_strings(tree)), *map(os.strerror, errno.errorcode)}

    def is_printed(part: str) -> bool:
        return any(part in string for string in strings) or is_assembled(part, strings)

    return [message for message in messages
            if not all(is_printed(part.strip(' :')) for part in re.split(r'<\w+>|…', message))]


def code_lines(text: str) -> str:
    """Without indentation and blank lines, and with a line break before and after each."""
    return ''.join(f'\n{line.strip()}\n' for line in text.splitlines() if line.strip())


def stale_excerpts(page: str, tree: Tree) -> Iterator[str]:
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
