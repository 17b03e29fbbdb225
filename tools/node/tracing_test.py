"""Three real nodes send their spans to a collector, as OTLP over HTTP."""

import http.server
import json
import os
import socket
import subprocess
import threading
import time
import unittest

from testing.process import ctl, nodes

TRACE, CALLER = '0af7651916cd43dd8448eb211c80319c', '00f067aa0ba902b7'


class Collector(http.server.BaseHTTPRequestHandler):

    def do_POST(self):
        body = self.rfile.read(int(self.headers['Content-Length']))
        if (self.path, self.headers['Content-Type']) == ('/v1/traces', 'application/json'):
            self.server.bodies.append(json.loads(body))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class TracingTest(unittest.TestCase):

    def start(self, ratio):
        server = http.server.ThreadingHTTPServer(('127.0.0.1', nodes.free_ports()), Collector)
        self.bodies = server.bodies = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.addCleanup(self.keep_bodies)
        self.nodes = nodes.three_nodes(
            self, f'--otlp_endpoint=http://127.0.0.1:{server.server_port}',
            '--maxmemory=0', '--command_budget=256MiB',  # other limits take writes to announce
            f'--sample_ratio={ratio}', '--election_timeout_min=2s', '--election_timeout_max=4s')
        self.leader = nodes.await_leader(self.nodes)
        self.follower = next(node for node in self.nodes if node is not self.leader)

    def keep_bodies(self):
        """For a check against the protocol's schema."""
        directory = os.environ.get('TEST_UNDECLARED_OUTPUTS_DIR', nodes.make_dir())
        with open(f'{directory}/{self.id()}.json', 'w', encoding='utf-8') as file:
            json.dump(self.bodies, file)

    def number(self, node):
        return str(self.nodes.index(node) + 1)

    def spans(self, **wanted):
        found = []
        for resource in (r for body in list(self.bodies) for r in body['resourceSpans']):
            about = {a['key']: a['value']['stringValue']
                     for a in resource['resource']['attributes']}
            found += [dict(span, node=about['service.instance.id'])
                      for scope in resource['scopeSpans'] for span in scope['spans']]
        return [span for span in found if wanted.items() <= span.items()]

    def tree(self, trace, count):
        """Returns the name, node and parent's name of each span, when there are so many."""
        nodes.await_until(f'{count} spans', lambda: len(self.spans(traceId=trace)) >= count)
        spans = self.spans(traceId=trace)
        names = {span['spanId']: span['name'] for span in spans} | {CALLER: 'caller', None: ''}
        for span in spans:
            self.assertNotIn('status', span)
            self.assertLess(int(span['startTimeUnixNano']), int(span['endTimeUnixNano']))
            self.assertLess(abs(int(span['endTimeUnixNano']) - time.time_ns()), 600e9)
        return sorted((s['name'], s['node'], names[s.get('parentSpanId')]) for s in spans)

    def write_tree(self, parent):
        leader = self.number(self.leader)
        return sorted([
            ('raft.forward', self.number(self.follower), parent),
            ('raft.write', leader, 'raft.forward'), ('raft.batch', leader, 'raft.write'),
            ('raft.commit', leader, 'raft.write'),
            *((name, node, 'raft.write') for name in ('raft.fsync', 'raft.apply')
              for node in '123')])

    def test_a_write_and_a_read_through_a_follower_are_each_one_connected_trace(self):
        self.start(ratio=0)
        self.follower.call('SET', 'not', 'traced')
        ctl.do(self.follower, f'--traceparent=00-{"2" * 32}-{CALLER}-00', 'put', 'not', 'sampled')
        ctl.do(self.follower, f'--traceparent=00-{TRACE}-{CALLER}-01', 'put', 'k', 'v')
        self.assertEqual(self.tree(TRACE, 10), self.write_tree('caller'))
        ctl.do(self.follower, f'--traceparent=00-{"1" * 32}-{CALLER}-01', 'get', 'k')
        leader = self.number(self.leader)
        self.assertEqual(self.tree('1' * 32, 3), [
            ('raft.forward', self.number(self.follower), 'caller'),
            ('raft.query', leader, 'raft.read'), ('raft.read', leader, 'raft.forward')])
        self.assertEqual(len(self.spans(name='raft.write')), 1)

    def test_a_sampled_write_of_a_redis_client_begins_a_trace(self):
        self.start(ratio=1)
        self.assertEqual(self.follower.call('INCR', 'k'), 1)
        write, = nodes.await_until('the write', lambda: self.spans(name='raft.write'))
        self.assertEqual(self.tree(write['traceId'], 10), self.write_tree(''))

    def test_elections_membership_changes_and_snapshots_have_spans(self):
        self.start(ratio=0)
        self.leader.call('SET', 'k', 'v')
        leader = self.number(self.leader)
        ctl.do(self.leader, 'purge', leader, ctl.do(self.leader, 'snapshot', leader).split()[-1])
        joined = nodes.joining(self, 4, self.leader, *(f for f in self.leader.flags if 'otlp' in f))
        joined.start()
        for name in 'election', 'membership_change', 'snapshot.build', 'snapshot.send':
            nodes.await_until(name, lambda name=name: any(
                'status' not in span for span in self.spans(name=f'raft.{name}', node=leader)))
        joined.stop()  # which sends what is left
        self.assertTrue(self.spans(name='raft.snapshot.load', node='4'))

    def test_a_collector_that_never_answers_delays_neither_writes_nor_the_exit(self):
        with socket.create_server(('127.0.0.1', nodes.free_ports())) as silent:
            node = nodes.one_node(self)
            node.flags += [f'--otlp_endpoint=http://127.0.0.1:{silent.getsockname()[1]}',
                           '--sample_ratio=1']
            node.start()
            self.assertEqual([node.call('INCR', 'k') for _ in range(50)], list(range(1, 51)))
            node.await_said('spans were dropped')
            node.call('INCR', 'k')
            self.assertEqual(node.stop()[0], 0)

    def test_a_throttled_request_is_repeated_later_with_its_authorization(self) -> None:
        requests = []

        class Throttling(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers['Content-Length']))
                requests.append((time.monotonic(), self.headers['Authorization'], body))
                self.send_response(429 if len(requests) == 1 else 200)
                self.send_header('Retry-After', '2')
                self.end_headers()

        server = http.server.HTTPServer(('127.0.0.1', 0), Throttling)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        secret = f'{nodes.make_dir()}/authorization'
        with open(secret, 'w', encoding='ascii') as file:
            file.write('Bearer abc\n')
        node = nodes.one_node(self)
        node.flags += [f'--otlp_endpoint=http://127.0.0.1:{server.server_port}',
                       f'--otlp_authorization_file={secret}', '--sample_ratio=1']
        node.start()
        node.call('INCR', 'k')
        nodes.await_until('a retry', lambda: len(requests) >= 2)
        first, second = requests[:2]
        self.assertGreaterEqual(second[0] - first[0], 2)
        self.assertEqual(second[1:], ('Bearer abc', first[2]))

    def test_wrong_flags_are_named(self):
        for flag in ('--otlp_endpoint=127.0.0.1:4318', '--otlp_endpoint=http://127.0.0.1:99999',
                     '--sample_ratio=2', '--sample_ratio=nan'):
            done = subprocess.run([nodes.NODE, f'--data_dir={nodes.make_dir()}', flag],
                                  capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(flag.split('=')[0] + ': must be', done.stderr)


if __name__ == '__main__':
    unittest.main()
