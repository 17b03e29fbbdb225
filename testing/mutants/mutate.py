"""mutate.py SOURCE MUTANTS COPY: copies a C++ file, with all its mutants.

MUTANTS is a JSON file of {name: [[text, replacement], ...]}. In a replacement, BUG is true when the
environment variable TROUPE_MUTANT has the name of its mutant.
"""

import json
import pathlib
import re
import sys

_BUG = re.compile(r'\bBUG\b')
_PRELUDE = '''#include <cstdlib>
#include <cstring>
static bool is_chosen_mutant(const char* name) {
  const char* chosen = std::getenv("TROUPE_MUTANT");
  return chosen != nullptr && std::strcmp(chosen, name) == 0;
}
'''


def mutate(path: str, source: str, mutants: dict[str, list[list[str]]]) -> str:
    """Returns the copy. Raises ValueError for an edit that does not fit the source."""
    places = []
    for name, edits in mutants.items():
        for text, replacement in edits:
            if source.count(text) != 1:
                raise ValueError(f'{name}: {text!r} is there {source.count(text)} times, not once')
            if not _BUG.search(replacement):
                raise ValueError(f'{name}: {replacement!r} does not depend on BUG')
            places.append((source.index(text), text, _BUG.sub(f'bug_{name}', replacement), name))
    copy = _PRELUDE
    for name in mutants:
        copy += f'static const bool bug_{name} = is_chosen_mutant("{name}");\n'
    copy += f'#line 1 "{path}"\n'
    end = 0
    for start, text, replacement, name in sorted(places):
        if start < end:
            raise ValueError(f'{name}: {text!r} overlaps the text of another edit')
        copy += source[end:start] + replacement
        end = start + len(text)
    return copy + source[end:]


def main() -> None:
    source, mutants, copy = map(pathlib.Path, sys.argv[1:])
    try:
        text = mutate(str(source), source.read_text('utf-8'), json.loads(mutants.read_bytes()))
    except ValueError as error:
        sys.exit(f'{source}: update testing/mutants/table.bzl: {error}')
    copy.write_text(text, 'utf-8')


if __name__ == '__main__':
    main()
