"""Writes the API reference as HTML: `tools/bazel run //tools/docs:api_reference -- DIRECTORY`."""

import os
import re
import subprocess
import sys
import tempfile
from itertools import groupby
from pathlib import Path

from tools.lint import source_tree

_SETTINGS = '''
PROJECT_NAME = Troupe
USE_MDFILE_AS_MAINPAGE = index.md
RECURSIVE = YES
EXTRACT_ALL = YES
EXCLUDE_SYMBOLS = detail
SORT_MEMBER_DOCS = NO
VERBATIM_HEADERS = NO
GENERATE_LATEX = NO
HAVE_DOT = NO
QUIET = YES
WARN_IF_DOC_ERROR = NO
'''


def _find(name: str, packages: list[str]) -> tuple[str, str]:
    """A header that has moved into a subfolder keeps its path for #include."""
    root = Path(source_tree.ROOT)
    for path in [Path(name)] if '/' in name else [Path(package, name) for package in packages]:
        for file in sorted((root / path.parent).rglob(path.name), key=lambda f: len(f.parts)):
            return str(path), file.read_text(encoding='utf-8')
    raise FileNotFoundError(f'embedding.md names {name}')


def supported_headers() -> dict[str, str]:
    """The path and the text of each header in the table of embedding.md, which defines the API."""
    page = source_tree.read('tools/docs/layers/embedding.md')
    return dict(_find(name, re.findall(r'`//([\w/]+)', targets))
                for targets, names in re.findall(r'^\| (`//.*?) \| (.*?) \|', page, re.MULTILINE)
                for name in re.findall(r'`([\w/]+\.h)`', names))


def _escaped(text: str) -> str:
    """Doxygen would take `<T>` for HTML, and `@x` for a command, except between backticks."""
    return re.sub(r'(`[^`]*`)|[\\@<>#%&]', lambda match: match[1] or '\\' + match[0], text)


def _comment_block(lines: list[str]) -> list[str]:
    """Indented lines are tables or examples, and keep their layout. Dividers are left out."""
    block: list[str] = []
    texts = [line.lstrip()[2:].replace('*/', '* /') for line in lines if not line.endswith('----')]
    for indented, run in groupby(texts, lambda text: text.startswith('   ')):
        block += [r'\verbatim', *run, r'\endverbatim', ''] if indented else map(_escaped, run)
    return ['/**', *block, '*/'] if block else []


def _code_line(line: str) -> str:
    code, separator, comment = line.partition('  // ')
    return f'{code}  ///< {_escaped(comment)}' if separator and code.strip() != '}' else code


def with_doxygen_comments(header: str) -> str:
    """Doxygen ignores plain `//` comments. The first one describes the file."""
    out: list[str] = []
    for is_comment, run in groupby(header.splitlines(), lambda s: s.lstrip().startswith('//')):
        out += _comment_block(list(run)) if is_comment else map(_code_line, run)
    return '\n'.join(out).replace('/**', r'/** \file', 1) + '\n'


def generate(output: Path) -> None:
    headers = supported_headers()
    output.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as inputs:
        for header, text in headers.items():
            copy = Path(inputs, header)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(with_doxygen_comments(text), encoding='utf-8')
        Path(inputs, 'index.md').write_text(
            '# API reference\n\nThe supported headers:\n\n' + ''.join(f'- {h}\n' for h in headers),
            encoding='utf-8')
        subprocess.run(['doxygen', '-'], input=f'{_SETTINGS}HTML_OUTPUT = "{output}"\n', text=True,
                       cwd=inputs, check=True)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    output = Path(os.environ.get('BUILD_WORKING_DIRECTORY', '.'), sys.argv[1]).resolve()
    generate(output)
    print(output / 'index.html')


if __name__ == '__main__':
    main()
