"""Checks a new C++ file with clang-tidy.

new_file.py STAMP UNUSED FILE NEW CLANG_TIDY_CONFIG PLUGIN HEADERS PRECOMPILED COMPILER_OPTION...

Bazel runs it for files that are not in older_files.bzl (new_files.bzl). NEW, joined by commas, are
the files that are held to the rules: FILE, or those that as_one has joined in it, and the new
headers. STAMP is written when nothing was found; UNUSED then lists those of HEADERS and
PRECOMPILED, each joined by commas, that FILE does not use: Bazel need not look again when they
change. PRECOMPILED are results of tidy_headers.bzl, and PLUGIN is made of own_code_only.cc.
"""

import os
import re
import subprocess
import sys
from collections.abc import Sequence

_DIAGNOSTIC = re.compile(r'^(?=\S+:\d+:\d+: (?:warning|error): )', re.MULTILINE)
_PLACE = re.compile(r'(\S+?):(\d+)(?=:\d+: )')
_PART = re.compile(r'#line 1 "(.*)"')
_ROOT_IN_PRECOMPILED = '/proc/self/cwd/'
# `member = {};` keeps compilers from warning where a designated initializer leaves it out.
_DEFAULT_OF_MEMBER = re.compile(r'\[readability-redundant-member-init\]\n[^\n]*;')
# Only a local variable that hides another is refused, as by g++'s -Wshadow=local.
_HIDES_NO_LOCAL = re.compile(r'declaration shadows a (?!local variable).*\[clang-diagnostic-shadow')


def _run(*command: str) -> tuple[int, str, str]:
    done = subprocess.run(('nice', *command), check=False, text=True, capture_output=True)
    said = done.stdout.replace(f'{os.getcwd()}/', '').replace(_ROOT_IN_PRECOMPILED, '')
    return done.returncode, said, done.stderr


def _places(path: str) -> list[str]:
    """Returns `path:line` for each line of a file; in a joined file, those of its parts."""
    places, name, number = [], path, 0
    with open(path, encoding='utf-8') as file:
        for line in file:
            part = _PART.match(line)
            name, number = (part[1], 0) if part else (name, number + 1)
            places.append(f'{name}:{number}')
    return places


def _prerequisites(make_rule: str) -> set[str]:
    words = make_rule.replace(_ROOT_IN_PRECOMPILED, '').split()[1:]
    return {os.path.normpath(word) for word in words} - {'\\', '/dev/null'}


def precompiled_for(read: set[str], precompiled: Sequence[str]) -> str | None:
    """The largest precompiled header that has only files of `read`. Any other would hide that an
    #include is missing altogether."""
    best, best_size = None, 0
    for path in precompiled:
        with open(path.removesuffix('.pch') + '.d', encoding='utf-8') as file:
            contents = _prerequisites(file.read())
        if contents <= read and len(contents) > best_size:
            best, best_size = path, len(contents)
    return best


def clang_tidy(path: str, new: list[str], config: str, plugin: str, options: list[str],
               precompiled: Sequence[str] = ()) -> tuple[str, set[str]]:
    """What clang-tidy finds in the files `new` when it reads `path`, or nothing; and the files that
    it has read, a precompiled header among them."""
    code, make_rule, log = _run('clang++-22', '-M', *options, path)
    if code != 0:
        return f'{path} cannot be preprocessed:\n{log}', set()
    read = _prerequisites(make_rule)
    if best := precompiled_for(read - {path}, precompiled):
        options = [*options, '-include-pch', best]
        read.add(best)
    # By name alone, because a relative #include gives a header another path.
    headers = '|'.join(re.escape(os.path.basename(each)) for each in new)
    code, said, log = _run('clang-tidy-22', '--quiet', f'--config-file={config}',
                           f'--load={plugin}', f'--header-filter=(^|/)({headers})$', path, '--',
                           '-Wshadow', *options)
    places = _places(path)
    found = _DIAGNOSTIC.split(_PLACE.sub(
        lambda place: places[int(place[2]) - 1] if place[1] == path else place[0], said))[1:]
    if code != 0 and not found:
        return said + log, read  # it could not work at all
    return ''.join(each for each in found if _counts(each, new)), read


def _counts(finding: str, new: list[str]) -> bool:
    """An error counts wherever it is: the file lacks a header, which the compiler does not notice
    if it has that header precompiled."""
    if _DEFAULT_OF_MEMBER.search(finding) or _HIDES_NO_LOCAL.search(finding):
        return False
    first = finding.partition('\n')[0]
    return first.endswith('[clang-diagnostic-error]') or _file_of(first) in new


def _file_of(finding: str) -> str:
    """clang names a header as it was found, for example with `./` in front."""
    return os.path.normpath(finding.partition(':')[0])


def main() -> int:
    stamp, unused, path, joined, config, plugin, headers, precompiled, *options = sys.argv[1:]
    found, used = clang_tidy(path, joined.split(','), config, plugin, options,
                             precompiled.split(','))
    if found:
        print(found)
        return 1
    with open(stamp, 'w', encoding='utf-8'), open(unused, 'w', encoding='utf-8') as file:
        inputs = f'{headers},{precompiled}'.split(',')
        file.writelines(f'{each}\n' for each in inputs if each and each not in used)
    return 0


if __name__ == '__main__':
    sys.exit(main())
