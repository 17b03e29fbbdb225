"""Wall clocks that a test sets, one for each node, by libfaketime. Monotonic clocks stay true."""

import glob
import os
import pathlib

from testing.process import nodes


def with_option(variable: str, option: str) -> str:
    """Returns the argument of `env` that adds to a sanitizer's options, as the test has them."""
    return f'{variable}=' + ':'.join(filter(None, [os.environ.get(variable), option]))


def wrapper() -> tuple[str, ...]:
    """Returns the command that runs a node with a clock of its own."""
    library, = glob.glob('/usr/lib/*/faketime/libfaketimeMT.so.1')
    # A sanitizer must not read the clock inside malloc, which libfaketime calls to start.
    no_clock = 'allocator_release_to_os_interval_ms=-1'
    return ('env', f'LD_PRELOAD={library}', 'FAKETIME_NO_CACHE=1',
            with_option('ASAN_OPTIONS', no_clock), with_option('TSAN_OPTIONS', no_clock),
            'FAKETIME_DONT_FAKE_MONOTONIC=1', 'FAKETIME_FORCE_MONOTONIC_FIX=0')


def set_offset(node: nodes.Node, seconds: int) -> None:
    """Lets the node's machine show so many seconds more than the true time."""
    new = pathlib.Path(node.directory, 'new')
    new.write_text(f'{seconds:+}\n')
    new.rename(f'{node.directory}/.faketimerc')
