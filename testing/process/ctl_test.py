"""What tools/ctl prints when it talks to real nodes, and its exit codes."""

import json
import os
import signal
import socket
import subprocess
import unittest

from testing.process import ctl, nodes
from testing.process.ctl import DONE, REFUSED, UNKNOWN, USAGE


class CtlTest(unittest.TestCase):

    def ctl(self, port, *words, code=DONE, **options):
        """Returns stdout after a success, else the one line on stderr."""
        got, out, said = ctl.run(port, *words, **options)
        self.assertEqual(got, code, f'{words}: {said}')
        if code == DONE:
            self.assertEqual(said, '')
            return out
        self.assertEqual(out, '')
        self.assertRegex(said, r'\Actl: .*\n\Z')
        return said

    def test_asks_every_member(self):
        # without_quorum needs ctl to start before the leader steps down, also on a busy machine.
        cluster = nodes.three_nodes(self, *nodes.PATIENT)
        leader = nodes.await_leader(cluster)
        follower = next(node for node in cluster if node is not leader)
        leader_id = leader.status()['id']
        for node in cluster:
            status = json.loads(self.ctl(node.raft_port, '--json', 'status'))
            self.assertEqual(status['leader_id'], leader_id)
            self.assertEqual(self.ctl(node.raft_port, 'leader'), f'{leader_id}\n')
            self.assertIn(f'  3 127.0.0.1:{cluster[2].raft_port} voter',
                          self.ctl(node.raft_port, 'status'))
            # Any node may be asked; the answer comes from the leader, which knows what each member
            # lacks.
            members = self.ctl(node.raft_port, 'members')
            for i, other in enumerate(cluster):
                progress = ', leads' if other is leader else ', streaming, lag '
                self.assertIn(f'{i + 1} 127.0.0.1:{other.raft_port} voter{progress}', members)
            self.assertRegex(members, r'\nmajority\(1,2,3\) since T\d+\.N\d/\d+\n\Z')
        self.assertIn('streaming', self.ctl(leader.raft_port, 'status'))
        self.assertIn('disk: log', self.ctl(leader.raft_port, 'status'))
        self.data_through(follower)
        self.without_quorum(leader, cluster)

    def data_through(self, node):
        port = node.raft_port
        self.assertEqual(self.ctl(port, 'get', 'k'), '(nil)\n')
        self.assertEqual(self.ctl(port, 'put', 'k', 'ä b'), 'OK\n')
        self.assertEqual(self.ctl(port, 'get', 'k'), 'ä b\n')
        self.assertEqual(json.loads(self.ctl(port, '--json', 'get', 'k')), {'result': 'ä b'})
        for mode in ('linearizable', 'lease', 'follower'):
            self.assertEqual(self.ctl(port, 'get', f'--read={mode}', 'k'), 'ä b\n')
        self.assertEqual(self.ctl(port, 'cas', 'k', 'ä b', 'c'), '1\n')
        self.assertEqual(self.ctl(port, 'cas', 'k', 'ä b', 'd'), '0\n')
        self.assertEqual(self.ctl(port, 'put', '--', '--key', '-5'), 'OK\n')
        self.assertEqual(node.call('GET', '--key'), '-5')
        self.assertEqual(self.ctl(port, 'del', 'k'), '1\n')
        self.assertEqual(self.ctl(port, 'cas', 'k', 'NIL', 'e'), '1\n')
        self.assertIn('key', self.ctl(port, 'put', 'k' * 70_000, 'v', code=REFUSED))

    def without_quorum(self, leader, cluster):
        others = [node for node in cluster if node is not leader]
        for node in others:
            node.signal(signal.SIGSTOP)
        # The write is in the leader's log, and no node can say whether it will be committed.
        self.assertIn('may or may not', self.ctl(leader.raft_port, 'put', 'k', 'v', code=UNKNOWN))
        nodes.await_until('no leader', lambda: leader.status()['leader_id'] == 0)
        for words in (('put', 'k', 'v'), ('get', 'k'), ('leader',), ('transfer',)):
            self.assertIn('the cluster has no leader right now',
                          self.ctl(leader.raft_port, *words, code=REFUSED, timeout=0.3))
        number = str(leader.status()['id'])
        self.assertIn('voters that do not answer', self.ctl(
            leader.raft_port, 'elect', number, code=UNKNOWN, timeout=0.3))
        self.ctl(leader.raft_port, 'status')
        # A stale read is the only one that asks no other node; it sees a committed value.
        self.assertEqual(self.ctl(leader.raft_port, 'get', '--read=stale', 'k'), 'e\n')

    def test_the_first_node_that_answers_is_asked(self):
        nobody = nodes.free_ports()
        node = nodes.one_node(self).start()
        several = f'127.0.0.1:{nobody},127.0.0.1:{node.raft_port}'
        self.assertEqual(self.ctl(nobody, f'--node={several}', 'leader'), '1\n')
        file = f'{node.directory}/ctl.conf'
        with open(file, 'w', encoding='ascii') as config:
            config.write(f'node = {several}\n')
        for variables in {'TROUPE_CTL_NODE': several}, {'TROUPE_CTL_CONFIG': file}:
            found = subprocess.run([nodes.CTL, 'leader'], env=variables, timeout=30,
                                   capture_output=True, check=True)
            self.assertEqual(found.stdout, b'1\n')

    def test_watches_a_cluster_also_when_the_node_that_was_asked_is_gone(self):
        cluster = nodes.three_nodes(self)
        lost = next(node for node in cluster if node is not nodes.await_leader(cluster))
        for words, shown in (((), f'{lost.number}     does not answer at 127.0.0.1:'),
                             (('--json',), f'"{lost.number}":null')):
            with subprocess.Popen(
                    [nodes.CTL, f'--node=127.0.0.1:{lost.raft_port}', *words, 'watch'],
                    stdout=subprocess.PIPE, text=True) as watch:
                lines = [watch.stdout.readline()]
                lost.kill()
                while shown not in lines[-1] and len(lines) < 500:
                    lines.append(watch.stdout.readline())
                watch.kill()
            self.assertIn(shown, lines[-1])
            self.assertNotIn('\x1b', ''.join(lines))  # the output is no terminal
            lost.start()

    def test_tells_the_busiest_commands_and_keys(self):
        node = nodes.one_node(self).start()
        with subprocess.Popen([nodes.CTL, f'--node=127.0.0.1:{node.raft_port}', '--json', 'top'],
                              stdout=subprocess.PIPE) as top:
            while top.poll() is None:
                node.call('INCR', 'visits')
                node.call('GET', 'visits')
            told = json.load(top.stdout)
        self.assertEqual({each['name'] for each in told['commands']}, {'get', 'incrby'})
        self.assertEqual(told['keys'], [{'name': 'visits', 'count': told['counted']}])

    def test_a_value_is_exact_for_a_script_and_escaped_on_a_terminal(self):
        node = nodes.one_node(self).start()
        value = b'\x1b[2J\xc2\x9b\xff'
        node.call('SET', 'k', value)
        at = f'--node=127.0.0.1:{node.raft_port}'
        self.assertEqual(ctl.pipe(at, 'get', 'k').stdout, value + b'\n')
        self.assertEqual(self.ctl(node.raft_port, '--json', 'get', 'k'),
                         '{"result":{"base64":"G1sySsKb/w=="}}\n')
        screen, terminal = os.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        subprocess.run([nodes.CTL, at, 'get', 'k'], stdout=terminal, timeout=30, check=True)
        with open(screen, 'rb', closefd=False) as shown:
            self.assertEqual(shown.readline().strip(), rb'\x1b[2J\u009b\xff')
        self.assertIn(rb"'\x1b[2J\u009b\xff' is not a command", ctl.pipe(value).stderr)

    def test_an_answer_that_cannot_be_printed_is_no_success(self):
        node = nodes.one_node(self).start()
        with open('/dev/full', 'wb') as full:
            run = subprocess.run([nodes.CTL, f'--node=127.0.0.1:{node.raft_port}', 'status'],
                                 stdout=full, stderr=subprocess.PIPE, timeout=30, check=False)
        self.assertEqual(run.returncode, UNKNOWN)
        self.assertIn(b'cannot print', run.stderr)

    def test_nobody_there(self):
        self.assertIn('refused', self.ctl(nodes.free_ports(), 'status', code=REFUSED))

    def test_somebody_else_there(self):
        node = nodes.one_node(self)
        node.start()
        # One port speaks Redis' protocol, the other one never answers.
        self.assertIn('no Troupe node', self.ctl(node.client_port, '--timeout=300ms', 'status',
                                                 code=REFUSED))
        with socket.create_server(('127.0.0.1', 0)) as silent:
            self.assertIn('no Troupe node', self.ctl(silent.getsockname()[1], '--timeout=300ms',
                                                     'status', code=REFUSED))
        self.assertIn('node 1: leader', self.ctl(node.raft_port, 'status'))

    def test_a_quorum_that_does_not_meet_is_refused_before_anybody_is_asked(self):
        said = self.ctl(1, 'set-quorum', 'read 2 write 2 of (1,2,3,4)', code=REFUSED)
        self.assertIn('share no voter', said)

    def test_wrong_use(self):
        self.assertIn("did you mean 'members'?", self.ctl(1, 'memebrs', code=USAGE))
        for words in ((), ('frobnicate',), ('get',), ('get', 'a', 'b'), ('put', 'k'),
                      ('--bogus', 'status'), ('--timeout=x', 'status'), ('--timeout=0', 'status'),
                      ('--node=no:port', 'status'), ('--read=fast', 'get', 'k'), ('--node',),
                      ('promote',), ('promote', '0'), ('remove', 'x'), ('set-voters', '1', '1'),
                      ('add-learner', '1'), ('add-learner', '1', 'no:port'),
                      ('add-learner', '1', '0.0.0.0:7101'),
                      ('set-address', '1', ':1'), ('set-priority', '1', '-1'), ('elect',),
                      ('transfer', '1', '2'), ('set-quorum', 'three of four'),
                      ('--if_membership=5', 'remove', '1')):
            self.ctl(1, *words, code=USAGE)


if __name__ == '__main__':
    unittest.main()
