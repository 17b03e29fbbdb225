"""Prints the C++ files that clang-tidy must read to check all changes since a commit.

python3 -m tools.lint.changed_files COMMIT

It runs in the root of the tree. The files are joined by commas, for new_files.bzl. It fails if
the rules have changed, since an unchanged file may then no longer pass.
"""

import subprocess
import sys

from tools.lint import checks
from tools.lint.source_tree import listed_in, listed_paths, read, source_files

_RULES = {'tools/lint/clang_tidy.yaml', 'tools/lint/new_file.py', 'tools/lint/own_code_only.cc'}
# Sources in no target that new_files.bzl visits.
_UNREAD = ('testing/fuzz/', 'tools/package/', 'tools/bench/entity_service.cc',
           'tools/bench/step_service.cc')
_OLDER = 'tools/lint/older_files.bzl'


def files_to_read(changed: set[str], texts: dict[str, str], older: set[str]) -> set[str]:
    """The changed files, and for each changed header a new source that includes it.

    `texts` has all C++ files. clang-tidy checks a header only as a part of such a source.
    """
    includes = {path: checks.all_included_by([path], texts) for path in set(texts) - older
                if path.endswith('.cc') and not path.startswith(_UNREAD)}
    chosen = changed & set(texts)
    for header in sorted(path for path in chosen - older if path.endswith('.h')):
        users = {source for source, headers in includes.items() if header in headers}
        if users and not users & chosen:
            chosen.add(min(users, key=lambda source: (len(includes[source]), source)))
    return chosen


def _git(*words: str) -> str:
    return subprocess.run(['git', *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def changed_since(commit: str, older: set[str]) -> set[str]:
    """Uncommitted changes count too, and so does a file that has left the older files."""
    paths = _git('diff', '-z', '--name-only', '--no-renames', commit, '--')
    paths += _git('ls-files', '-z', '--others', '--exclude-standard')
    older_then = listed_paths(_git('show', f'{commit}:{_OLDER}'))
    return set(paths.split('\0')) | (older_then - older)


def main(commit: str) -> None:
    older = listed_in(_OLDER)
    changed = changed_since(commit, older)
    if changed & _RULES:
        sys.exit(f'changed_files.py: the rules have changed: {", ".join(sorted(changed & _RULES))}')
    texts = {path: read(path) for path in source_files() if checks.is_cpp(path)}
    print(','.join(sorted(files_to_read(changed, texts, older))))


if __name__ == '__main__':
    main(sys.argv[1])
