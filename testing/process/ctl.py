"""Runs tools/ctl against a node's raft address."""

import json
import subprocess

from testing.process import nodes

DONE, REFUSED, USAGE, UNKNOWN, DEGRADED = 0, 1, 2, 3, 4


def run(port, *words, timeout=5, typed=''):
    """Returns the exit code, stdout and stderr. `timeout` is in seconds, and is widened for the
    sanitizers."""
    done = subprocess.run([nodes.CTL, *nodes.NETWORK, f'--node=127.0.0.1:{port}',
                           f'--timeout={timeout * nodes.ALLOWANCE:g}s', *words],
                          input=typed.encode(), timeout=(timeout + 180) * nodes.ALLOWANCE,
                          capture_output=True, check=False)
    return done.returncode, done.stdout.decode(), done.stderr.decode()


def pipe(*words, stdin=b'', **options):
    """For binary input and output. Returns the completed process."""
    return subprocess.run([nodes.CTL, *nodes.NETWORK, *words], input=stdin, timeout=60,
                          capture_output=True, check=False, **options)


def do(node, *words):
    """Returns stdout. Repeats the command until it succeeds, because elections or other changes may
    be under way."""
    said = ''

    def attempt():
        nonlocal said
        code, out, said = run(node.raft_port, *words)
        return (out,) if code == DONE else None
    try:
        return nodes.await_until(f'ctl {" ".join(words)}', attempt, 60 * nodes.ALLOWANCE)[0]
    except AssertionError as error:
        raise AssertionError(f'{error}: {said}') from None


def found(host, *flags):
    """Has a host that waits for a cluster found one. A second order is refused, also if ctl has
    given up waiting for the first."""
    def has_founded():
        code, _, said = run(host.raft_port, *flags, 'init')
        return code == DONE or 'has a cluster already' in said
    nodes.await_until('ctl init', has_founded, 120 * nodes.ALLOWANCE)
    return host


def members(node):
    """Returns the membership as the leader sees it."""
    return json.loads(do(node, '--json', 'members'))
