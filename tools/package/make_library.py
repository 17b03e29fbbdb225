"""Puts libraries, headers and what pkg-config and CMake want to know of them into one tree."""

import argparse
import os
import pathlib
import re
import shutil
import struct
import subprocess
import sysconfig

# It finds the files from where it is itself, so the tree may be anywhere. The second include path
# is for the form "actors/node.h". As a system path it comes after the program's own.
_PKG_CONFIG = """\
prefix=${{pcfiledir}}/../../..

Name: {name}
Description: Raft on the C++ Actor Framework
Version: {version}
Cflags: -std=c++23 -I${{prefix}}/include -isystem ${{prefix}}/include/troupe {cflags}
Libs: -L${{pcfiledir}}/.. -ltroupe {libs}
"""
# pkg-config forces it on a program, which may find the headers of a clone before the installed.
_VERSION_CHECK = 'include/troupe/proto/version_check.h'
_ROCKSDB = '-lrocksdb'
_CAF_FLAGS = ('-lcaf_', '-L', '-Wl,-rpath')


def read(path: str) -> str:
    with open(path, encoding='utf-8') as file:
        return file.read()


def write(path: str, text: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w', encoding='utf-8') as out:
        out.write(text)


def join(archives: list[str], joined: str) -> None:
    """One archive has no order in which the linker must see its parts."""
    os.makedirs(os.path.dirname(joined))
    script = [f'create {joined}', *(f'addlib {path}' for path in archives), 'save', 'end', '']
    subprocess.run(['ar', '-M'], input='\n'.join(script), text=True, check=True)


def add_version_check(archive: str, tree: str) -> None:
    """Installs the two lines of built_with.cc, as a header that proto/ids.h includes."""
    lines = re.findall(rb'#define TROUPE_BUILT_WITH .*\n.*\n', pathlib.Path(archive).read_bytes())
    write(f'{tree}/{_VERSION_CHECK}', lines[0].decode())
    ids = f'{tree}/include/troupe/proto/ids.h'
    write(ids, f'{read(ids)}#include "version_check.h"\n')


def caf_version(config: str | None) -> tuple[int, int]:
    """Returns major and minor. `config`: the build_config.hpp of a CAF that is not Debian's."""
    if config is None:
        return 0, 17
    major, minor = re.findall(r'define CAF_VERSION_(?:MAJOR|MINOR) (\d+)', read(config))
    return int(major), int(minor)


def describe(said: argparse.Namespace, lib: str, version: str, caf_config: str | None) -> None:
    """Writes the files for pkg-config and CMake."""
    major, minor = caf_version(caf_config)
    cflags = [f'-D{define}' for define in said.define] + [f'-include ${{prefix}}/{_VERSION_CHECK}']
    if caf_config is not None:
        cflags.append(f'-isystem {pathlib.Path(caf_config).resolve().parents[2]}')
    core = [flag for flag in said.link if flag != _ROCKSDB]
    rocksdb = f'-Wl,--push-state,--as-needed,{_ROCKSDB},--pop-state'
    for name, libs in ('troupe', [*core, rocksdb]), ('troupe-core', core):
        write(f'{lib}/pkgconfig/{name}.pc', _PKG_CONFIG.format(
            name=name, version=version, cflags=' '.join(cflags), libs=' '.join(libs)))
    facts = {'version': version, 'caf': f'{major}.{minor}', 'defines': ';'.join(said.define),
             'libraries': ' '.join(flag for flag in core if not flag.startswith(_CAF_FLAGS))}
    facts |= {'template': os.path.abspath(said.template), 'tree': os.path.abspath(said.tree),
              'libdir': os.path.relpath(lib, said.tree),
              'CMAKE_SIZEOF_VOID_P': str(struct.calcsize('P'))}
    subprocess.run([said.cmake, *(f'-D{name}={value}' for name, value in facts.items()),
                    '-P', said.script], check=True)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument('tree')
    parser.add_argument('--cmake', help='the program')
    parser.add_argument('--template', help='the template of troupe-config.cmake')
    parser.add_argument('--script', help='write_package_files.cmake')
    parser.add_argument('--archives', nargs='+')
    parser.add_argument('--headers', nargs='+', metavar='PATH=SOURCE')
    parser.add_argument('--link', action='append')
    parser.add_argument('--define', action='append', default=[])
    said = parser.parse_args()
    # Where Debian has the libraries of this architecture.
    architecture = sysconfig.get_config_var('MULTIARCH')
    lib = f'{said.tree}/lib/{architecture}'
    join(said.archives, f'{lib}/libtroupe.a')
    caf_config = None
    for header in said.headers:
        path, source = header.split('=', 1)
        if '/include/caf/' not in path:
            target = f'{said.tree}/include/troupe/{path}'
            os.makedirs(os.path.dirname(target), exist_ok=True)
            shutil.copyfile(source, target)
        elif path.endswith('/build_config.hpp'):
            caf_config = source
    add_version_check(f'{lib}/libtroupe.a', said.tree)
    own = read(f'{said.tree}/include/troupe/actors/protocol/messages/version.h')
    describe(said, lib, re.findall(r'version = "(.*)"', own)[0], caf_config)


if __name__ == '__main__':
    main()
