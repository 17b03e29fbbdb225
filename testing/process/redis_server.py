"""Starts a real Redis, to compare a node with."""

import contextlib
import socket
import subprocess
import unittest

from testing.process import nodes

# Debian's redis-tools has the server under another name; redis-server would start a service.
_REDIS = '/usr/bin/redis-check-rdb'


def _listens(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection(('127.0.0.1', port)):
        return True
    return False


def start(test: unittest.TestCase, *flags: str) -> int:
    """Returns the port of a Redis that ends with `test`."""
    port = int(nodes.free_ports())
    redis = subprocess.Popen(  # pylint: disable=consider-using-with
        ['redis-server', '--port', str(port), '--bind', '127.0.0.1', '--save', '', *flags],
        executable=_REDIS, stdout=subprocess.DEVNULL)
    test.addCleanup(redis.wait)
    test.addCleanup(redis.kill)
    nodes.await_until('Redis listens', lambda: _listens(port))
    return port
