"""Authorities, certificates and secrets for one test, and the flags and clients that use them."""

import os
import secrets
import shutil
import ssl
import subprocess

from testing.process import nodes

_MAKE = os.path.abspath('actors/network/tls/make_certificates')


def make(*names: str) -> str:
    """Returns the directory of a new authority and of what it signed. A name may have hosts, as in
    'node=127.0.0.1'."""
    directory = nodes.make_dir()
    subprocess.run([_MAKE, directory, *names], check=True)
    return directory


def secret_file(*lines: str) -> str:
    """Returns a new file with these secrets, or with a random one."""
    path = f'{nodes.make_dir()}/secret'
    put_secrets(path, *(lines or [secrets.token_hex(32)]))
    return path


def put_secrets(path: str, *lines: str) -> None:
    """Replaces the file at once, so that a busy machine cannot leave it empty for a while."""
    with open(f'{path}.new', 'w', encoding='ascii') as file:
        file.writelines(f'{line}\n' for line in lines)
    os.rename(f'{path}.new', path)


def flags(directory: str, name: str = 'node', prefix: str = 'tls') -> tuple[str, str, str]:
    """Returns the flags for this certificate. The authority's is the last one."""
    return (f'--{prefix}_cert={directory}/{name}.crt', f'--{prefix}_key={directory}/{name}.key',
            f'--{prefix}_ca={directory}/authority.crt')


def library_flags(directory: str) -> list[str]:
    """Returns the same flags for a program that embeds Troupe."""
    return [flag.replace('--tls_', '--troupe.tls-', 1) for flag in flags(directory)]


def replace(old: str, new: str, *names: str) -> None:
    """Puts the files of one directory in the place of those in another, one after the other."""
    for name in names:
        shutil.copy(f'{new}/{name}', f'{old}/{name}.new')
        os.rename(f'{old}/{name}.new', f'{old}/{name}')


def client(directory: str, name: str = '') -> ssl.SSLContext:
    """Returns how a client connects that trusts this authority, and shows the certificate of this
    name if there is one."""
    context = ssl.create_default_context(cafile=f'{directory}/authority.crt')
    if name:
        context.load_cert_chain(f'{directory}/{name}.crt', f'{directory}/{name}.key')
    return context
