"""The examples run, and are short."""

import glob
import os
import subprocess
import tempfile
import unittest

from testing.process import nodes

_PROGRAM = 'tools/examples/sum.cc'


def _text(path):
    with open(path, encoding='utf-8') as file:
        return file.read()


class ExamplesTest(unittest.TestCase):

    def test_it_replicates_and_reads(self):
        run = subprocess.run(['tools/examples/sum'], timeout=60, check=True, capture_output=True, text=True)
        self.assertRegex(run.stdout, r'^40 is at [1-9]\d*, the sum is 42\n$')

    def test_three_processes_tally_and_find_it_on_disk_again(self):
        first = nodes.free_ports(3)
        cluster = [f'{i}=127.0.0.1:{first + i - 1}' for i in (1, 2, 3)]
        with tempfile.TemporaryDirectory() as dirs:
            for counted in ('1', '2'):
                tallies = [subprocess.Popen(['tools/examples/tally', str(i), os.path.join(dirs, str(i)), *cluster],
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                           for i in (1, 2, 3)]
                self.assertEqual(self._ask(tallies[0], 'word'), counted)
                self.assertEqual(self._ask(tallies[1], '?word'), counted)
                for node in tallies:
                    node.communicate(timeout=60)
                    self.assertEqual(node.returncode, 0)

    def test_three_dictionaries_share_a_key_and_have_it_after_a_restart(self):
        first = nodes.free_ports(3)
        cluster = ','.join(f'{i}=127.0.0.1:{first + i - 1}' for i in (1, 2, 3))
        with tempfile.TemporaryDirectory() as dirs:
            for writes in (True, False):
                members = [subprocess.Popen(['tools/examples/dictionary', f'--troupe.id={i}',
                                             f'--troupe.data-dir={dirs}/{i}', f'--troupe.cluster={cluster}'],
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                           for i in (1, 2, 3)]
                if writes:
                    self._ask_until(members[0], 'color=red', 'OK')
                self.assertEqual(self._ask_until(members[1], 'color', 'red', '(none)'), 'red')
                for node in members:
                    node.communicate(timeout=60)
                    self.assertEqual(node.returncode, 0)

    def test_a_tally_goes_on_from_its_snapshot(self):
        with tempfile.TemporaryDirectory() as data:
            command = ['tools/examples/tally', '1', data, f'1=127.0.0.1:{nodes.free_ports()}']
            for run in range(3):
                lines = [f'line {i % 7}' for i in range(250)] + ['?line 3']
                told = subprocess.run(command, input='\n'.join(lines), timeout=60, check=True,
                                      capture_output=True, text=True).stdout.splitlines()
                self.assertEqual(told[-1], str(36 * (run + 1)))
            self.assertEqual(len(glob.glob(f'{data}/snapshots/*.snapshot')), 1)

    def _ask(self, node, line):
        """Asks again while the leader changes. A request that is refused had no effect."""
        def answer():
            node.stdin.write(line + '\n')
            node.stdin.flush()
            said = node.stdout.readline().strip()
            return said != 'not the leader' and said
        return nodes.await_until(f'an answer to {line}', answer)

    def _ask_until(self, node, line, *results):
        """Asks again after any error, so the request must be harmless to repeat."""
        def result():
            said = self._ask(node, line)
            return said in results and said
        return nodes.await_until(f'a result of {line}', result)

    def test_it_is_shorter_than_60_lines(self):
        self.assertLess(len(_text(_PROGRAM).splitlines()), 60)


if __name__ == '__main__':
    unittest.main()
