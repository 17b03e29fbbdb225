"""Just enough C++ lexing for the checks: what is code, where functions and classes are."""

import functools
import re
from collections.abc import Iterator

# Comments, raw strings, strings and characters, in one pass so that none is found inside another.
# The lookbehind keeps digit separators (1'000) from opening a character.
_NOT_CODE = re.compile(
    r'//[^\n]*|/\*.*?\*/'
    r'|R"(?P<tag>[^()\\\s]*)\(.*?\)(?P=tag)"'
    r'|"(?:\\.|[^"\\\n])*"'
    r"|(?<![0-9A-Za-z_])'(?:\\.|[^'\\\n])+'",
    re.DOTALL)

_TYPE_OR_NAMESPACE = re.compile(
    r'^\s*(?:template\s*<.*>\s*)?(?:inline\s+)?(?:namespace|class|struct|union|enum|concept)\b'
    r'|\bextern\s*$', re.MULTILINE)
_MARK = re.compile(r'[{};]|\b(?:public|protected|private)\s*:(?!:)')
_BODY_FOLLOWS = re.compile(r'\s*[{,]')

_OWN_FUNCTION = re.compile(
    r'^(?!template|using|struct|class|enum|static_assert)[\w:][^\n(=]*[ &*](\w+)\(', re.MULTILINE)

_ACCESS = re.compile(r'\b(?:public|protected|private)\s*:(?!:)')
_TEMPLATE_ARGUMENTS = re.compile(r'<[^<>]*>')
# `alignas(64)`, `ABSL_GUARDED_BY(mutex_)`
_ATTRIBUTE = re.compile(r'\b(?:alignas|[A-Z][A-Z0-9_]+)\s*\([^()]*\)')
_CLASS = re.compile(r'(?<!enum )\b(?:class|struct|union)\s+(\w+)(?:\s+final)?\s*(?::[^()]*)?$')
_MEMBER = re.compile(r'(?<=[\s*&])[a-z]\w*_(?=\s*(?:,|:|\[|$))')

# What follows a closing brace that is part of an expression, and not the end of a block.
_EXPRESSION_GOES_ON = re.compile(r'\s*(?:[,;.?=<>|)\]]|:(?!:)|->|&&|[-+] )|\(')
_CONTROL = re.compile(
    r'\s*(?:(?:(?:if(?: constexpr)?|for|while) \( *\)|else\b|do\b|\[ *\]'
    r'|(?:case\b.*?|default|public|protected|private)(?<!:):(?!:))\s*)*')
_TEMPLATE_LIST = re.compile(r'(?<=\w)<(?:[^<>]| << )*>')


def _blank(match: re.Match[str]) -> str:
    return re.sub(r'[^\n]', ' ', match.group())


@functools.lru_cache(maxsize=1)  # several checks look at one text after another
def code_only(text: str) -> str:
    """The text with comments and literals blanked; lines and columns stay where they are."""
    return _NOT_CODE.sub(_blank, text)


def line_of(text: str, offset: int) -> int:
    return text.count('\n', 0, offset) + 1


@functools.lru_cache(maxsize=1)
def _without_directives(text: str) -> str:
    return re.sub(r'^[ \t]*#(?:[^\n]*\\\n)*[^\n]*', _blank, code_only(text), flags=re.MULTILINE)


def functions(text: str) -> Iterator[tuple[int, int]]:
    """Yields (first line, last line) of every function body, with its signature.

    A pragmatic reading: outside of functions, a brace opens one when a parameter list stands before
    it (since the last `;`, brace or access label) and that is no type, namespace or initializer.
    Lambdas and blocks belong to the function around them.
    """
    code = _without_directives(text)
    start, depth, opened_at = 0, 0, None
    for mark in _MARK.finditer(code):
        if opened_at is None:
            head = code[start:mark.start()]
            start = mark.end()
            if mark.group() != '{' or '(' not in head or head.rstrip().endswith('=') or \
                    _TYPE_OR_NAMESPACE.search(head):
                continue
            opened_at, depth = mark.start() - len(head.lstrip()), 1
            continue
        depth += {'{': 1, '}': -1}.get(mark.group(), 0)
        # `a() : b{1}, c{2} { … }`: those were initializers.
        if depth == 0 and not _BODY_FOLLOWS.match(code, mark.end()):
            yield line_of(code, opened_at), line_of(code, mark.start())
            opened_at, start = None, mark.end()


def statements(text: str) -> Iterator[tuple[int, str]]:
    """Yields (offset, outline) of each statement or declaration that ends with a semicolon.

    The outline begins after any `if (…)`, `else` or label. It has the statement's length, and
    blanks for all that is inside brackets, and underscores for template arguments.
    """
    code = _without_directives(text)
    scopes = [('{', 0, list[str]())]  # the bracket, where its statement begins, and its outline
    for offset, char in enumerate(code):
        bracket, start, outline = scopes[-1]
        if char in '([{':
            scopes.append((char, offset + 1, []))
            outline.append(char)
        elif char in ')]}' and len(scopes) > 1:
            scopes.pop()
            bracket, start, outline = scopes[-1]
            outline += [' '] * (offset - start - len(outline)) + [char]
            if char == '}' and not _EXPRESSION_GOES_ON.match(code, offset + 1):
                scopes[-1] = (bracket, offset + 1, [])
        elif char == ';' and bracket == '{':
            yield _without_control(start, ''.join(outline))
            scopes[-1] = (bracket, offset + 1, [])
        else:
            outline.append(' ' if char == '\n' else char)


def _without_control(start: int, outline: str) -> tuple[int, str]:
    while _TEMPLATE_LIST.search(outline):
        outline = _TEMPLATE_LIST.sub(lambda found: '_' * len(found[0]), outline)
    control = _CONTROL.match(outline)
    skipped = control.end() if control else 0
    return start + skipped, outline[skipped:]


def own_functions(text: str) -> set[str]:
    """Returns the functions in unnamed namespaces. clang-format has put their first lines at the
    margin."""
    parts = re.findall(r'^namespace \{$(.*?)^\}  // namespace$', text, re.MULTILINE | re.DOTALL)
    return {function[1] for part in parts for function in _OWN_FUNCTION.finditer(code_only(part))}


def classes(text: str) -> Iterator[tuple[int, str, list[str]]]:
    """Yields (first line, name, private data members) of every class.

    Private members are known by the underscore at the end of their names.
    """
    code = _without_directives(text)
    start = 0
    scopes: list[tuple[int, str, list[str]] | None] = []  # None: a scope that is no class
    for mark in re.finditer(r'[{};]', code):
        before, start = code[start:mark.start()], mark.end()
        scope = scopes[-1] if scopes else None
        if mark.group() == '}':
            if scope:
                yield scope
            del scopes[-1:]
        elif scope or mark.group() == '{':
            declaration = _declaration(before)
            if scope:
                scope[2].extend(_members(declaration))
            if mark.group() == '{':
                name = _CLASS.search(declaration)
                scopes.append((line_of(code, mark.start()), name[1], []) if name else None)


def _declaration(text: str) -> str:
    """The text without access labels, attributes and template arguments."""
    text, before = _ATTRIBUTE.sub(' ', _ACCESS.sub(' ', text)), ''
    while text != before:
        text, before = _TEMPLATE_ARGUMENTS.sub(' ', text), text
    return text.strip()


def _members(declaration: str) -> list[str]:
    declared = declaration.partition('=')[0]
    # With a parenthesis it is a function; behind a comma, the next initializer of a constructor.
    if '(' in declared or declared.startswith((',', 'using ', 'friend ')):
        return []
    return _MEMBER.findall(declared)
