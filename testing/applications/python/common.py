"""What the programs in Python share."""

import os
import subprocess
import sys
import unittest
from collections.abc import Callable

from testing.process import nodes

PORTS = [int(port) for port in os.environ['REDIS_PORTS'].split(',')]
PATIENCE = 60  # seconds


def urls(database: int) -> list[str]:
    """Returns one for each node."""
    return [f'redis://127.0.0.1:{port}/{database}' for port in PORTS]


def until(what: str, condition: Callable[[], object]) -> None:
    nodes.await_until(what, condition, PATIENCE)


def start_python(test: type[unittest.TestCase], *arguments: str) -> subprocess.Popen[bytes]:
    """Returns a process that is told to end when the tests of the class have run."""
    process = subprocess.Popen([sys.executable, *arguments])  # pylint: disable=consider-using-with
    test.addClassCleanup(process.wait, PATIENCE)
    test.addClassCleanup(process.terminate)
    return process
