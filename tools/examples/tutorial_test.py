"""Runs the commands of the guide and of the README's service, and compares their output."""

import contextlib
import os
import pathlib
import re
import shlex
import signal
import subprocess
import unittest

from testing.process import nodes, programs

_RESULT = re.compile(r'^(\S.*?) {2,}# (.+)$', re.MULTILINE)
# The first three digits of the pages' ports.
_PORTS = re.compile(r'(?<=127\.0\.0\.1:)\d{3}(?=[\d$])')
# Longer timeouts for a busy machine.
_TUNING = ' '.join(['--troupe.election-timeout=500ms', '--troupe.request-timeout=120s',
                    *programs.NO_POLLING])

# Stands in for tools/bazel. It has the programs that Bazel has built from the same sources.
_BAZEL = r'''#!/bin/bash -e
provide() {
  printf '#!/bin/sh\nexec %s "$@"\n' "$BUILT/$2" | install -D /dev/stdin "bazel-bin/$1"
}
case "$*" in
  'run //tools/examples:'*) exec "$BUILT/examples/${2#*:}" "${@:4}" $TUNING ;;
  'run //tools/examples/wallet -- '*) exec "$BUILT/examples/wallet/wallet" "${@:4}" $TUNING ;;
  'test //wallet:wallet_test') ;;  # CI runs the original
  'build //wallet' | 'build //wallet //tools:ctl')
    program=wallet/wallet
    if [[ $(<wallet/wallet.h) != "$(<"$BUILT/examples/wallet/wallet.h")" ]]; then
      [[ $(<wallet/wallet.h) == "$(<"$BUILT/examples/changed/wallet.h")" ]]
      program=changed_wallet
    fi
    provide wallet/wallet "examples/$program $TUNING"
    provide tools/ctl/ctl 'ctl/ctl --timeout=120s' ;;
  *) exit 1 ;;
esac
'''


def blocks(page, mark):
    text = pathlib.Path(page).read_text(encoding='utf-8')
    return re.findall(f'<!-- {mark} -->\n```sh\n(.*?)```', text, re.DOTALL)


class PageTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.home = pathlib.Path(nodes.make_dir())
        self.clone = self.home / 'troupe'
        (self.clone / 'tools').mkdir(parents=True)
        (self.clone / 'tools/examples').symlink_to(os.path.abspath('tools/examples'))
        (self.clone / 'tools/bazel').write_text(_BAZEL, encoding='ascii')
        (self.clone / 'tools/bazel').chmod(0o755)

    def run_bash(self, text):
        """Returns the exit code and the output. The first command that fails ends the script."""
        free = {start: str(nodes.free_ports(4) // 10) for start in set(_PORTS.findall(text))}
        environment = {**os.environ, 'HOME': str(self.home), 'BUILT': os.path.abspath('tools'),
                       'TUNING': _TUNING, 'no_proxy': '*'}
        with (self.home / 'output').open('w') as output, (self.home / 'errors').open('w') as errors:
            shell = subprocess.Popen(['bash', '-exc', _PORTS.sub(lambda m: free[m[0]], text)],
                                     cwd=self.clone, env=environment, start_new_session=True,
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=errors)
        with contextlib.suppress(subprocess.TimeoutExpired):
            shell.wait(timeout=600)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        return shell.wait(), (self.home / 'output').read_text(encoding='utf-8')

    def check(self, text):
        """Marks around the commands with a result show what each of them prints."""
        code, output = self.run_bash(_RESULT.sub(r'echo "<<<"; \1; echo ">>>"', text))
        print(output)
        logs = [*self.home.glob('troupe-demo/log-*'), self.home / 'errors']
        ends = ''.join(f'\n{log.name}:\n{log.read_text("utf-8", "replace")[-3000:]}'
                       for log in logs)
        self.assertEqual(code, 0, ends)
        wanted = [result for _, result in _RESULT.findall(text)]
        self.assertTrue(wanted)
        self.assertEqual(re.findall('<<<\n(.*?)\n?>>>', output, re.DOTALL), wanted, ends)

    def check_service(self, page):
        """Where the page sleeps, this waits for the results of the reads that follow."""
        server, = blocks(page, 'example: server')
        client = ''.join(blocks(page, 'example: client'))
        address = '127.0.0.1:8201'
        # Those are the defaults of `serve`, which run_bash must see to replace them.
        server = (f'{server.strip()} -- --troupe.data-dir=$HOME/data '
                  f'--troupe.address=127.0.0.1:7201 --troupe.api-address={address}')
        before, *after = re.split(r'sleep \d+\n', client)
        waits = ''.join(f'until [[ $({command}) == {shlex.quote(result)} ]]; do sleep 0.2; done\n'
                        for command, result in _RESULT.findall(''.join(after)))
        self.check(f'{server} >&2 &\n'
                   f'until curl -fso /dev/null {address}/openapi.json; do\n'
                   f'  kill -0 $!; sleep 0.2\ndone\n{before}{waits}{"".join(after)}')


class GuideTest(PageTest):

    def test_entities(self):
        self.check_service('tools/docs/guide/entities.md')

    def test_rows(self):
        self.check_service('tools/docs/guide/rows.md')

    def test_tasks(self):
        self.check_service('tools/docs/guide/tasks.md')

    def test_workflows(self):
        self.check_service('tools/docs/guide/workflows.md')

    def test_http(self):
        self.check_service('tools/docs/guide/http.md')


class TutorialTest(PageTest):

    def test_the_tutorial(self):
        page = 'tools/docs/guide/tutorial.md'
        commands = blocks(page, 'run: shell')
        self.assertEqual(len(commands), pathlib.Path(page).read_bytes().count(b'```sh'))
        # `wait` reports SIGKILL, and a SIGTERM that comes before the host has its handler.
        self.check(re.sub(r'(; wait .*)', r'\1 || (($? == 137 || $? == 143))', ''.join(commands)))

    def test_the_service_of_the_readme(self):
        self.check_service('README.md')

    def test_a_wrong_result_and_a_failed_command_are_noticed(self):
        self.check('echo hello  # hello')
        for wrong in 'echo hello  # goodbye', 'false\necho hello  # hello':
            with self.assertRaises(AssertionError):
                self.check(wrong)


if __name__ == '__main__':
    unittest.main()
