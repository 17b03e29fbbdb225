"""A replicated actor on the port and the connections of a CAF program, as three processes."""

import os
import pathlib
import unittest

from testing.process import ctl, formation, nodes, programs


def listening_ports(pid):
    sockets = set()
    for fd in pathlib.Path(f'/proc/{pid}/fd').iterdir():
        try:
            sockets.add(os.readlink(fd))
        except FileNotFoundError:
            pass
    tables = pathlib.Path(f'/proc/{pid}/net').glob('tcp*')
    rows = [line.split() for table in tables for line in table.read_text('ascii').splitlines()[1:]]
    return [int(row[1].split(':')[1], 16) for row in rows
            if row[3] == '0A' and f'socket:[{row[9]}]' in sockets]


class OnePortTest(unittest.TestCase):

    def leader(self, members):
        def known():
            code, said, _ = ctl.run(members[0].raft_port, '--network=middleman', 'leader')
            return code == ctl.DONE and members[int(said) - 1]
        return nodes.await_until('a leader', known, 60)

    def test_each_request_counts_once_through_twenty_kills_and_no_port_is_added(self):
        port = nodes.free_ports(3)
        cluster = ','.join(f'{i + 1}=127.0.0.1:{port + i}' for i in range(3))
        members = [programs.Member(self, 'tools/examples/one_port', i + 1, port + i,
                                   f'--port={port + i}', f'--troupe.cluster={cluster}',
                                   '--troupe.election-timeout=150ms').start() for i in range(3)]
        formation.await_registration(members, '--network=middleman')
        total = 0
        for kill in range(20):
            victim = members[kill % 3] if kill % 2 else self.leader(members)
            writer = members[victim.number % 3]
            before = len(writer.lines)
            writer.tell('\n'.join(['add 1'] * 50))
            victim.kill()
            nodes.await_until('the answers', lambda w=writer, n=before: len(w.lines) == n + 50, 90)
            self.assertEqual(writer.lines[before:], [str(total + n) for n in range(1, 51)])
            total += 50
            self.assertEqual(victim.start().ask('add 0'), str(total))
        for member in members:
            self.assertEqual(listening_ports(member.process.pid), [member.raft_port])
            other = members[member.number % 3].raft_port
            self.assertEqual(member.ask(f'ping {other}'), str(other))
        self.assertEqual([member.end() for member in members], [0, 0, 0])


if __name__ == '__main__':
    unittest.main()
