"""Runs a program on a real Redis, and unchanged on three nodes with each store."""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
import unittest

from testing.process import nodes, redis_server


class ApplicationTest(unittest.TestCase):

    def check(self, *command: str) -> None:
        # If it fails here, the program is wrong, and the nodes need not be tried.
        self._run(command, [redis_server.start(self)] * 3)
        for machine in 'memory', 'rocksdb':
            with self.subTest(machine=machine):
                cluster = nodes.three_nodes(self, f'--machine={machine}')
                self._run(command, [node.client_port for node in cluster])
            self.doCleanups()

    def check_python(self, module: str) -> None:
        # Imported by its name, so that workers find the functions of its jobs.
        self.check(sys.executable, '-m', 'unittest', f'testing.applications.python.{module}')

    def _run(self, command: tuple[str, ...], ports: list[int]) -> None:
        directory = nodes.make_dir()
        self.addCleanup(shutil.rmtree, directory)
        environment = {'REDIS_PORTS': ','.join(map(str, ports)), 'PATH': os.defpath,
                       'HOME': directory, 'TMPDIR': directory, 'LANG': 'C.UTF-8',
                       'PYTHONDONTWRITEBYTECODE': '1'}
        with open(f'{directory}/log', 'w+', encoding='utf-8', errors='replace') as log:
            with subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log,
                                  stderr=log, start_new_session=True) as program:
                try:
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        program.wait(timeout=150)
                finally:
                    # Also the workers that a failed program left behind.
                    with contextlib.suppress(ProcessLookupError):
                        os.killpg(program.pid, signal.SIGKILL)
            log.seek(0)
            self.assertEqual(program.returncode, 0, f'on ports {ports}:\n{log.read()}')
