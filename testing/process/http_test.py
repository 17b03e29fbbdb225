"""The pages that a node serves over HTTP."""

import base64
import hashlib
import json
import re
import unittest

from testing.process import ctl, load, nodes, pages, resp


class HttpTest(unittest.TestCase):

    def test_status_is_that_of_the_redis_command(self):
        node = nodes.one_node(self)
        port = pages.serve(node)
        node.start()
        self.assertEqual(pages.get(port, '/status')[0], 200)
        # A new node still writes entries of its own.
        nodes.await_until('both are the same',
                          lambda: json.loads(pages.get(port, '/status')[1]) == node.status())

    def test_a_node_is_ready_while_it_can_serve_clients(self):
        ports = pages.three_nodes(self)
        cluster = list(ports)
        port = ports[cluster[0]]
        cluster[0].start()
        self.assertEqual(pages.get(port, '/healthz'), (200, 'ok\n'))
        self.assertEqual(pages.get(port, '/readyz')[0], 503)
        cluster[1].start()
        cluster[2].start()
        nodes.await_until('it is ready', lambda: pages.get(port, '/readyz') == (200, 'ok\n'))
        cluster[1].kill()
        cluster[2].kill()
        nodes.await_until('it is not', lambda: pages.get(port, '/readyz')[0] == 503)
        self.assertEqual(pages.get(port, '/healthz'), (200, 'ok\n'))

    def test_nothing_says_healthy_at_the_memory_limit(self):
        ports = pages.three_nodes(self)
        for node in ports:
            node.flags.append('--maxmemory=1MiB')
            node.start()
        node = next(iter(ports))
        keys = (f'key{number}' for number in range(1000))

        def refuses():
            try:
                node.call('SET', next(keys), 'x' * 100_000)
            except resp.Error as error:
                return error.word == 'OOM'
            return False
        nodes.await_leader(list(ports))
        nodes.await_until('the limit', refuses)
        for port in ports.values():
            nodes.await_until('it is not ready', lambda port=port: 'its limit is 1048576' in
                              pages.get(port, '/readyz')[1])

        def names_the_limit():
            # On a busy machine, the leader may lack its quorum for a moment, and says that first.
            code, said, _ = ctl.run(node.raft_port, 'health')
            self.assertNotIn(code, (ctl.DONE, ctl.DEGRADED), said)
            return code == ctl.REFUSED and said.startswith('unavailable: writes are refused')
        nodes.await_until('health names the limit', names_the_limit)
        node.call('FLUSHALL')
        ctl.do(node, 'health')

    def test_pages_come_while_the_node_is_busy(self):
        node = nodes.one_node(self)
        port = pages.serve(node)
        node.start()
        running = load.Load('http', [node])
        for _ in range(200):
            self.assertEqual(pages.get(port, '/status')[0], 200)
        running.finish()

    def test_any_node_shows_all_members(self):
        ports = pages.three_nodes(self)
        for node in ports:
            node.start()
        lost, *others = ports

        def shown(node):
            """Returns the members on the page of `node`, and whether each has a status there."""
            members = json.loads(pages.get(ports[node], '/cluster')[1])['nodes']
            return {number: 'status' in member for number, member in members.items()}

        all_answer = {node.number: True for node in ports}
        for node in ports:
            nodes.await_until('all answer', lambda node=node: shown(node) == all_answer)
        lost.kill()
        for node in others:
            nodes.await_until('one does not',
                              lambda node=node: shown(node) == {**all_answer, lost.number: False})
            members = json.loads(pages.get(ports[node], '/cluster')[1])['nodes']
            self.assertGreater(members[lost.number]['silent_ms'], 0)

    def test_a_browser_may_run_only_what_is_in_the_page(self):
        node = nodes.one_node(self)
        port = pages.serve(node)
        node.start()
        code, text, headers = pages.get_whole(port, '/')
        self.assertEqual(code, 200)
        rules = dict(rule.split(' ', 1) for rule in headers['Content-Security-Policy'].split('; '))
        self.assertEqual(rules['default-src'], "'none'")
        for element in 'script', 'style':
            inside, = re.findall(f'<{element}>(.*?)</{element}>', text, re.DOTALL)
            digest = base64.b64encode(hashlib.sha256(inside.encode()).digest()).decode()
            self.assertEqual(rules[f'{element}-src'], f"'sha256-{digest}'")

    def test_nodes_without_further_flags_have_pages_of_their_own(self):
        started = [nodes.one_node(self) for _ in range(2)]
        ports = set()
        for number, node in enumerate(started, 1):
            node.flags += [f'--id={number}', '--http_address=127.0.0.1:8371']
            node.start()
            page = re.search(r'status page at http://127.0.0.1:(\d+)/', node.log())
            if not page:  # other programs on this machine have all the ports
                self.assertIn('no status page', node.log())
                continue
            self.assertEqual(json.loads(pages.get(int(page[1]), '/status')[1])['id'], number)
            ports.add(page[1])
        print(f'pages at {ports}')


if __name__ == '__main__':
    unittest.main()
