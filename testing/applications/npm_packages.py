"""Installs the programs of npm/ with their packages."""

import glob
import os
import shutil
import subprocess

_PROGRAMS = 'testing/applications/npm'


def install(directory: str, programs: str = _PROGRAMS) -> str:
    """Installs them in `directory`, and returns the Node.js that is one of the packages."""
    if not shutil.which('npm'):
        raise AssertionError('npm is missing: apt-get install npm')
    shutil.copytree(programs, directory, dirs_exist_ok=True)
    subprocess.run(['npm', 'ci', '--fetch-retries=1', f'--cache={directory}/cache'],
                   cwd=directory, stdout=subprocess.DEVNULL, timeout=600, check=True)
    node_js, = glob.glob('node_modules/node-linux-*/bin/node', root_dir=directory)
    return os.path.join(directory, node_js)
