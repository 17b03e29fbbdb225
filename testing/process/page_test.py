"""What a browser shows of a cluster while things happen to it. Pictures of it are among the test's
outputs."""

import json
import signal
import threading
import unittest

from testing.process import browser, ctl, load, nodes, pages
from testing.process import snapshot_process_test as snapshots

WIDTHS = {'narrow': 360, 'wide': 1200}
# A leader without a quorum steps down so late that people can look at it.
LONG = ('--election_timeout_min=5s', '--election_timeout_max=6s')
# Snapshots of 20 MB are under way for some seconds.
SLOW = ('--keep_entries=0', '--snapshot_rate=4000000', '--send_rate=4000000')


class PageTest(unittest.TestCase):

    def start(self, *flags):
        """Starts three nodes. Returns the leader and the others."""
        self.ports = pages.three_nodes(self)
        for node in self.ports:
            node.flags.extend(flags)
            node.launch()
        leader = nodes.await_leader([node.await_ready() for node in self.ports])
        return leader, *(node for node in self.ports if node is not leader)

    def open(self, node):
        self.page = browser.Page(self, f'http://127.0.0.1:{self.ports[node]}/')

    def shown(self, part):
        """Returns the text of each element, in one line."""
        return self.page.run(f'[...document.querySelectorAll({json.dumps(part)})]'
                             r'.map(e => e.innerText.replace(/\s+/g, " "))')

    def await_shown(self, part, *texts):
        """Waits until one of the elements has all texts."""
        nodes.await_until(f'{part} shows {texts}', lambda: any(
            all(text in shown for text in texts) for shown in self.shown(part)), seconds=60)

    def look(self, name):
        """Checks that the page fits its window, and saves pictures of it."""
        for size, width in WIDTHS.items():
            for scheme in 'light', 'dark':
                self.page.resize(width, scheme)
                self.assertLessEqual(self.page.run('document.documentElement.scrollWidth'), width)
                self.page.save_picture(f'{name}-{size}-{scheme}')

    def test_a_failover(self):
        lost, *others = self.start()
        running = load.Load('page', list(self.ports))
        self.open(others[0])
        self.await_shown('#summary', f'node {lost.number} leads', '3 of 3 nodes answer')
        for node in self.ports:
            self.await_shown('#nodes section', f'Node {node.number} ',
                             f'voted for node {lost.number} ', 'free disk space')

        lost.kill()
        leader = nodes.await_leader(others)
        self.await_shown('#summary', f'node {leader.number} leads', '2 of 3 nodes answer')
        self.await_shown('#nodes section', f'Node {lost.number} unreachable', ' s ago')
        term = leader.status()['vote']['term']
        for node in others:
            role = 'leader' if node is leader else 'follower'
            self.await_shown('#nodes section', f'Node {node.number} {role}',
                             f'voted for node {leader.number} in term {term}')
        self.await_shown('#followers tr', f'{lost.number} unreachable unknown')
        self.await_shown('#followers tr', 'streaming')
        self.assertEqual(self.shown('#quorum .voter.lost'), [lost.number])
        self.assertEqual(self.shown('#quorum .group.lost'), [])
        # Each line of each plot has points: writes, reads, median and slowest write, the disk.
        nodes.await_until('the plots are live', lambda: self.page.run(
            '[...document.querySelectorAll("#plots path")]'
            '.filter(p => p.getAttribute("d").includes("L")).length') == 5)
        self.await_shown('#nodes section', f'Node {leader.number} leader', 'keys', 'clients', 'MiB')
        self.look('failover')
        running.finish()

    def test_a_change_of_the_members(self):
        door, *_ = self.start(*LONG)
        joining = [nodes.joining(self, number, door, '--voter=false') for number in (4, 5)]
        for node in joining:
            node.start()
        self.open(door)
        self.await_shown('#summary', '5 of 5 nodes answer')
        for node in joining:
            node.signal(signal.SIGSTOP)
        # Two of the three new voters do not answer, so the change cannot end.
        ctl.run(door.raft_port, 'set-voters', door.number, '4', '5', timeout=1)
        self.await_shown('#quorum', 'Joint consensus')
        self.await_shown('#quorum .group.lost', '1 up, 2 needed')
        self.look('change')
        for node in joining:
            node.signal(signal.SIGCONT)
        self.await_shown('#summary', '3 of 3 nodes answer')
        self.assertEqual(len(self.shown('#quorum .group')), 1)

    def test_snapshots(self):
        leader, away, other = self.start(*SLOW)
        away.kill()
        snapshots.fill(leader, 20)
        self.open(other)
        making = threading.Thread(target=snapshots.compact, args=(leader, other))
        making.start()
        self.await_shown('#nodes section', f'Node {leader.number} leader', 'taking a snapshot')
        making.join()
        away.launch()
        self.await_shown('#nodes section', f'Node {away.number} ', 'receiving a snapshot')
        self.await_shown('#followers tr', f'{away.number} snapshot, ')
        self.look('snapshot')
        away.await_ready()

    def test_texts_are_never_markup(self):
        node, *_ = self.start()
        self.open(node)

        def marked(value, key=''):
            if isinstance(value, dict):
                return {name: marked(part, name) for name, part in value.items()}
            if isinstance(value, list):
                return [marked(part) for part in value]
            # The page compares these two words.
            named = isinstance(value, str) and key not in ('role', 'state')
            return f'{value}<b class=injected>!</b>' if named else value
        cluster = marked(json.loads(pages.get(self.ports[node], '/cluster')[1]))
        self.await_shown('#summary', 'leads')
        injected, text = self.page.run(
            f'showAll({json.dumps(cluster)}), '
            '[document.querySelectorAll(".injected").length, document.body.innerText]')
        self.assertEqual(injected, 0)
        # The address and the version of each node.
        self.assertGreaterEqual(text.count('<b class=injected>!</b>'), 6)

    def test_a_disk_in_trouble(self):
        node, *_ = self.start()
        self.open(node)
        self.await_shown('#summary', 'leads')
        cluster = json.loads(pages.get(self.ports[node], '/cluster')[1])
        cluster['nodes'][node.number]['status']['disk'].update(
            takes_writes=False, free_bytes=0, quarantined_bytes=3 << 20)
        shown = self.page.run(
            f'showAll({json.dumps(cluster)}), '
            '[...document.querySelectorAll("#nodes section:not(.silent) .bad")]'
            '.map(e => e.innerText)')
        self.assertEqual(shown, ['3 MiB', '0 B', 'refuses writes: the disk is full'])


if __name__ == '__main__':
    unittest.main()
