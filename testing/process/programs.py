"""Programs that answer lines on their standard input, such as the examples."""

import os
import pathlib
import shutil
import subprocess
import threading
import time
import unittest
from typing import IO, Self

from testing.process import nodes

# The idle workers of CAF 0.17 poll every 50 microseconds, which would be half of a test's CPU time.
# CAF 1.x has another name for the option.
NO_POLLING = [] if 'CAF_ROOT' in os.environ else ['--work-stealing.moderate-poll-attempts=0']


class Program:
    """`lines` has what it printed in all of its runs."""

    def __init__(self, test: unittest.TestCase, *command: str) -> None:
        self.command = list(command)
        self.directory = nodes.make_dir()
        self.process: subprocess.Popen[str] | None = None
        self.lines: list[str] = []
        self.killed_at: list[int] = []  # microseconds of the steady clock
        self._reader = threading.Thread()
        test.addCleanup(shutil.rmtree, self.directory, ignore_errors=True)
        test.addCleanup(self.kill)

    def start(self) -> Self:
        with open(f'{self.directory}/log', 'a', encoding='utf-8') as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, text=True,
                                            stdout=subprocess.PIPE, stderr=log)
        self._reader = threading.Thread(target=self._read, args=[self.process.stdout], daemon=True)
        self._reader.start()
        return self

    def _read(self, output: IO[str]) -> None:
        with output:
            for line in output:
                self.lines.append(line.strip())

    def end_of_log(self) -> str:
        return pathlib.Path(self.directory, 'log').read_text('utf-8', 'replace')[-4000:]

    def tell(self, line: str) -> None:
        assert self.process is not None and self.process.stdin is not None
        try:
            self.process.stdin.write(line + '\n')
            self.process.stdin.flush()
        except BrokenPipeError:
            raise AssertionError(f'it has exited with {self.process.wait()}:\n'
                                 f'{self.end_of_log()}') from None

    def ask(self, line: str) -> str:
        before = len(self.lines)
        self.tell(line)
        nodes.await_until(f'an answer to {line}',
                          lambda: len(self.lines) > before or not self._reader.is_alive(),
                          180 * nodes.ALLOWANCE)
        assert len(self.lines) > before, f'it has exited:\n{self.end_of_log()}'
        return self.lines[before]

    def end(self) -> int:
        """Closes its input, and returns its exit code."""
        assert self.process is not None and self.process.stdin is not None
        self.process.stdin.close()
        code = self.process.wait(timeout=25)
        self._reader.join()
        return code

    def kill(self) -> None:
        if self.process is not None and self.process.poll() is None:
            self.process.kill()
            self.end()
            self.killed_at.append(time.monotonic_ns() // 1000)


class Member(Program):
    """A program with the options of troupe::add_options. If it `polls`, its idle workers keep CAF's
    default."""

    def __init__(self, test: unittest.TestCase, program: str, number: int, raft_port: int,
                 *flags: str, polls: bool = False) -> None:
        super().__init__(test, program, f'--troupe.id={number}', '--troupe.election-timeout=400ms',
                         '--troupe.request-timeout=120s', *([] if polls else NO_POLLING), *flags)
        self.command.append(f'--troupe.data-dir={self.directory}/data')
        self.number, self.raft_port = number, raft_port
