"""Runs the commands of README.md and the quick start, and compares their output with the pages."""

import os
import re
import subprocess
import unittest

from testing.process import nodes

_BLOCK = re.compile(r'<!-- run: (\w+) -->\n```sh\n(.*?)```', re.DOTALL)
_RESULT = re.compile(r'^(\S.*?) {2,}# (.+)$')


def blocks(page):
    with open(page, encoding='utf-8') as file:
        return _BLOCK.findall(file.read())


class ReadmeTest(unittest.TestCase):

    def setUp(self):
        self.home = nodes.make_dir()
        self.environment = {**os.environ, 'HOME': self.home, 'TMPDIR': self.home}
        # 7101 to 7104 and 6371 to 6374 are replaced by free ports with the same last digits.
        self.ports = {'710': str(nodes.free_ports(5) // 10), '637': str(nodes.free_ports(5) // 10)}

    def adapted(self, text):
        """Returns the commands with the built binaries and with free ports."""
        at = self.ports
        defaults = (f'--raft_address=127.0.0.1:{at["710"]}1 '
                    f'--client_address=127.0.0.1:{at["637"]}1')
        text = re.sub(r'^tools/bazel build .*\n', '', text, flags=re.MULTILINE)
        text = re.sub(r'tools/bazel run //tools:node( --)?', f'{nodes.NODE} {defaults}', text)
        text = text.replace('bazel-bin/tools/node/node', nodes.NODE)
        text = text.replace('bazel-bin/tools/ctl/ctl', nodes.CTL)
        text = re.sub(r'\b(710|637)(?=[\d$])', lambda match: at[match[1]], text)
        self.assertNotIn('tools/bazel', text)
        return text

    def on_a_terminal(self, lines):
        """Returns what a person sees who pastes `lines`: programs check whether they write to a
        terminal."""
        script, said = f'{self.home}/pasted', f'{self.home}/said'
        with open(script, 'w', encoding='utf-8') as file:
            file.write('\n'.join(lines))
        run = subprocess.run(['script', '-qec', f'bash {script} 2>{said}', '/dev/null'], timeout=60,
                             env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                             check=False)
        with open(said, encoding='utf-8') as file:
            self.assertEqual(run.returncode, 0, file.read())
        return run.stdout.decode().replace('\r', '')

    def run_shell(self, text):
        """Runs the text as it is. Marks around the commands with a result show what each of them
        prints."""
        lines, wanted = [], []
        for line in self.adapted(text).splitlines():
            if result := _RESULT.match(line):
                lines += ['echo "<<<"', line, 'echo ">>>"']
                wanted.append(result[2])
            else:
                lines.append(line)
        self.assertEqual(re.findall('<<<\n(.*?)\n>>>', self.on_a_terminal(lines), re.DOTALL), wanted)

    def run_client(self, text):
        """Repeats a command while a follower does not know the leader yet, as a person would."""
        for line in self.adapted(text).splitlines():
            command, wanted = _RESULT.match(line).groups()
            told = nodes.await_until(f'a leader for {command}', lambda: next(
                (out for out in [self.on_a_terminal([command])] if 'NOLEADER' not in out), None))
            self.assertEqual(told, wanted + '\n', command)

    def start_server(self, text):
        command = self.adapted(text).split()
        self.assertEqual(command[0], nodes.NODE)
        node = nodes.Node(command[1:], None, self.home)
        self.addCleanup(node.kill)
        return node.start()

    def test_the_readme(self):
        self.run_page('README.md', ['server', 'client'])

    def test_the_quick_start(self):
        self.run_page('tools/docs/redis/quickstart.md', ['server', 'client'] * 2 + ['shell'] * 3)

    def run_page(self, page, kinds):
        found = blocks(page)
        self.assertEqual([kind for kind, _ in found], kinds)
        server = None
        for kind, text in found:
            if kind != 'client' and server:
                self.assertEqual(server.stop()[0], 0)
            if kind == 'server':
                server = self.start_server(text)
            elif kind == 'client':
                self.run_client(text)
            else:
                self.run_shell(text)

    def test_results_are_compared(self):
        self.run_shell('echo hello  # hello\n')
        with self.assertRaisesRegex(AssertionError, 'goodbye'):
            self.run_shell('echo hello  # goodbye\n')


if __name__ == '__main__':
    unittest.main()
