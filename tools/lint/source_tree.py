"""The source tree that a test was built from. The test needs the tags `external` and `local`."""

import os
import re
import subprocess
from collections.abc import Iterator

# Bazel links a test's data to the source tree, so the marker file's real path leads there.
ROOT = os.path.dirname(os.path.realpath('WORKSPACE'))


def source_files() -> list[str]:
    """Paths from the root: what git tracks or would; without git all but outputs and hidden."""
    git = subprocess.run(
        ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard'],
        cwd=ROOT, capture_output=True, check=False) if os.path.exists(f'{ROOT}/.git') else None
    paths = git.stdout.decode().split('\0') if git and git.returncode == 0 else _walk()
    return sorted(path for path in paths if os.path.isfile(f'{ROOT}/{path}'))


def _walk() -> Iterator[str]:
    for folder, children, names in os.walk(ROOT):
        children[:] = [child for child in children if not child.startswith(('.', 'bazel-'))]
        for name in names:
            yield os.path.relpath(f'{folder}/{name}', ROOT)


def read(path: str) -> str:
    try:
        with open(f'{ROOT}/{path}', encoding='utf-8') as file:
            return file.read()
    except UnicodeDecodeError:
        return ''  # a binary file: nothing for these checks


def listed_paths(text: str) -> set[str]:
    """The paths in the text of a .bzl file that lists one on each line."""
    return set(re.findall(r'^ +"(.+)",$', text, re.MULTILINE))


def listed_in(path: str) -> set[str]:
    return listed_paths(read(path))
