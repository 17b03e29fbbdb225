"""Installs the programs of npm/ with their packages."""

import shutil
import subprocess

_PROGRAMS = 'testing/applications/npm'


def install(directory: str, programs: str = _PROGRAMS) -> str:
    """Installs them in `directory`, and returns the path of Node.js. npm checks its version."""
    node_js = shutil.which('node')
    if not node_js or not shutil.which('npm'):
        raise AssertionError('Node.js 26 and npm must be in PATH; a test needs --test_env=PATH')
    shutil.copytree(programs, directory, dirs_exist_ok=True)
    subprocess.run(['npm', 'ci', '--fetch-retries=1', f'--cache={directory}/cache'],
                   cwd=directory, stdout=subprocess.DEVNULL, timeout=600, check=True)
    return node_js
