"""Makes a Debian package with dpkg-deb, which every Debian has."""

import argparse
import glob
import gzip
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time

_BINARIES = ('usr/bin/', 'usr/lib/troupe/')


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def version_of(program: str, status: str) -> tuple[str, int]:
    """Returns the package's version and the time of its commit. A later commit has a higher one."""
    number = output_of(program, '--version').split()[1]
    with open(status, encoding='utf-8') as file:
        facts = dict(line.rstrip('\n').partition(' ')[::2] for line in file)
    if 'STABLE_COMMIT' not in facts:
        return number, 0
    when = int(facts['STABLE_COMMIT_TIME'])
    date = time.strftime('%Y%m%d.%H%M%S', time.gmtime(when))
    return f'{number}+{date}.{facts["STABLE_COMMIT"]}', when


def libraries_of(files: list[str], architecture: str) -> list[str]:
    """Returns the packages that have the shared libraries of `files`. The name of each says which
    versions will do, so the bounds of deb-shlibs(5) are left out: those of some libraries are their
    last security update."""
    packages = {}
    # Several packages may have a library of one name. The one of this architecture comes last.
    lists = glob.glob('/var/lib/dpkg/info/*.shlibs')
    for path in sorted(lists, key=lambda path: f':{architecture}.' in path):
        with open(path, encoding='utf-8') as file:
            for line in re.findall(r'^(\S+) (\S+) ([^\s(]+)', file.read(), re.MULTILINE):
                packages[f'{line[0]}.so.{line[1]}'] = line[2]
    headers = output_of('objdump', '-p', *files)
    return sorted({packages[name] for name in re.findall(r'NEEDED +(\S+)', headers)})


def compress(text: bytes, target: str) -> None:
    with open(target, 'wb') as out:
        out.write(gzip.compress(text, mtime=0))


def install(root: str, path: str, source: str) -> None:
    """Installs a file, or a directory with all that is in it."""
    target = f'{root}/{path}'
    os.makedirs(os.path.dirname(target), exist_ok=True)
    if os.path.isdir(source):
        shutil.copytree(source, target, copy_function=shutil.copyfile, dirs_exist_ok=True)
    elif path.startswith('usr/share/man/'):
        with open(source, 'rb') as page:
            compress(page.read(), target + '.gz')
    else:
        shutil.copyfile(source, target)
    if path.startswith(_BINARIES):
        subprocess.run(['strip', '--strip-unneeded', target], check=True)
    if path.startswith('usr/bin/'):
        os.chmod(target, 0o755)


def installed_files(root: str) -> list[str]:
    return sorted(os.path.relpath(f'{folder}/{name}', root)
                  for folder, _, names in os.walk(root) for name in names)


def write_changelog(root: str, control: str, version: str, when: int) -> None:
    """Tells from what the package was made. What changed is in the history of the commits."""
    package, maintainer = re.findall(r'^(?:Package|Maintainer): (.*)$', control, re.MULTILINE)
    date = time.strftime('%a, %d %b %Y %H:%M:%S +0000', time.gmtime(when))
    text = (f'{package} ({version}) unstable; urgency=medium\n\n'
            f'  * Made from the commit that the version ends with.\n\n -- {maintainer}  {date}\n')
    compress(text.encode(), f'{root}/usr/share/doc/{package}/changelog.gz')


def write_control(root: str, control: str, version: str) -> None:
    """Writes what dpkg wants to know of the files below `root`."""
    files = installed_files(root)
    programs = [f'{root}/{path}' for path in files if path.startswith(_BINARIES)]
    architecture = output_of('dpkg', '--print-architecture').strip()
    if programs:
        libraries = ', '.join(libraries_of(programs, architecture))
        control = control.replace('${shlibs:Depends}', libraries)
    size = sum(os.path.getsize(f'{root}/{path}') for path in files)
    facts = (f'Version: {version}\nArchitecture: {architecture}\n'
             f'Installed-Size: {size // 1024 + 1}\n')
    sums = ''
    for path in files:
        with open(f'{root}/{path}', 'rb') as installed:
            sums += f'{hashlib.md5(installed.read()).hexdigest()}  {path}\n'
    os.mkdir(f'{root}/DEBIAN')
    settings = ''.join(f'/{path}\n' for path in files if path.startswith('etc/'))
    for name, content in ('control', facts + control), ('md5sums', sums), ('conffiles', settings):
        if content:
            with open(f'{root}/DEBIAN/{name}', 'w', encoding='utf-8') as out:
                out.write(content)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument('deb')
    parser.add_argument('--control', required=True)
    parser.add_argument('--status', required=True)
    parser.add_argument('--program', required=True)
    parser.add_argument('--script', nargs='*', default=[])
    parser.add_argument('--file', action='append', default=[], metavar='PATH=SOURCE')
    said = parser.parse_args()
    os.umask(0o022)
    version, when = version_of(said.program, said.status)
    with tempfile.TemporaryDirectory() as root:
        os.chmod(root, 0o755)
        for placed in said.file:
            install(root, *placed.split('=', 1))
        with open(said.control, encoding='utf-8') as file:
            control = file.read()
        write_changelog(root, control, version, when)
        write_control(root, control, version)
        for script in said.script:
            target = shutil.copy(script, f'{root}/DEBIAN/')
            os.chmod(target, 0o644 if target.endswith('templates') else 0o755)
        # With the time of the commit, the same tree gives the same bytes.
        command = ['dpkg-deb', '--root-owner-group', '-Zgzip', '--build', root, said.deb]
        run = subprocess.run(command, env={**os.environ, 'SOURCE_DATE_EPOCH': str(when)},
                             check=False, capture_output=True, text=True)
    if run.returncode != 0:
        sys.exit(run.stderr)


if __name__ == '__main__':
    main()
