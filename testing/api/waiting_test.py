"""Callers that wait over HTTP: for a read, a stream, a feed and a workflow."""

import contextlib
import json
import socket
import time
import unittest
from concurrent import futures

from testing.api import hosts
from testing.process import ctl, nodes

SHOP = 'tools/examples/shop'
VIEW = '/stock/tea/view'


def start(test, count, *flags):
    return hosts.start(test, '', count, *flags, program=SHOP)


def send(host, path, **headers):
    connection = host.connect()
    connection.request('GET', path, None, {k.replace('_', '-'): v for k, v in headers.items()})
    return connection


def receive(connection):
    """The status, the tag and the body."""
    response = connection.getresponse()
    return response.status, response.getheader('ETag'), json.loads(response.read() or 'null')


def get(host, path, **headers):
    with contextlib.closing(send(host, path, **headers)) as connection:
        return receive(connection)


def events(response):
    for line in response:
        if line.startswith(b'data: '):
            yield json.loads(line[6:])


def restock(host, item='tea'):
    return host.call(f'/stock/{item}/restock', {'count': 1})[1]


class WaitingTest(unittest.TestCase):
    def wait_at(self, host, path=VIEW):
        """A connection whose request is held."""
        connection = send(host, path, If_None_Match=get(host, path)[1], Prefer='wait=200')
        self.addCleanup(connection.close)
        get(host, path)
        return connection

    def stream_at(self, host, path=VIEW, **headers):
        connection = send(host, path, Accept='text/event-stream', **headers)
        self.addCleanup(connection.close)
        response = connection.getresponse()
        self.addCleanup(response.close)
        self.assertEqual(response.getheader('Content-Type'), 'text/event-stream')
        return events(response)

    def test_a_read_is_held_until_its_answer_differs_and_gets_304_after_its_wait(self):
        host, = start(self, 1)
        _, tag, _ = get(host, VIEW)
        for known in tag, f'W/{tag}', f'"other", {tag}', '*':
            self.assertEqual(get(host, VIEW, If_None_Match=known), (304, tag, None))
        self.assertEqual(get(host, VIEW, If_None_Match='"other"', Prefer='wait=200'), (200, tag, 0))
        began = time.monotonic()
        connection = send(host, VIEW, If_None_Match=tag, Prefer='wait=1')
        self.addCleanup(connection.close)
        self.assertEqual(receive(connection), (304, tag, None))
        self.assertGreaterEqual(time.monotonic() - began, 1)
        connection.request('GET', VIEW, None, {'If-None-Match': tag, 'Prefer': 'wait=200'})
        host.call('/stock/tea/restock', {'count': 0})
        restock(host, 'cup')
        restock(host)
        self.assertEqual(receive(connection)[::2], (200, 1))

    def test_a_condition_is_honoured_or_refused(self):
        host, = start(self, 1)
        _, tag, _ = get(host, VIEW)
        date = 'Thu, 31 Jan 2030 12:00:00 GMT'
        for path, body in (('/stock/tea/restock', {'count': 1}),
                           ('/purchase/1/run', {'customer': 'ann', 'card': 'good'})):
            for header in ({'If_Match': tag}, {'If_Match': '*'}, {'If_None_Match': '*'},
                           {'If_Unmodified_Since': date}, {'If_Modified_Since': date},
                           {'If_Range': tag}):
                status, answer = host.call(path, body, **header)
                self.assertEqual(status, 400, (path, header))
                self.assertIn('let its handler compare', answer['error'])
        self.assertEqual(get(host, '/purchase/1/result', If_Match='"other"')[0], 404)
        for headers, status in (({'If_Match': tag}, 200), ({'If_Match': f'"other", {tag}'}, 200),
                                ({'If_Match': '*'}, 200), ({'If_Match': '"other"'}, 412),
                                ({'If_Match': f'W/{tag}'}, 412), ({'If_Match': ''}, 412),
                                ({'If_Match': tag, 'If_None_Match': tag}, 304),
                                ({'If_Match': '"other"', 'If_None_Match': tag}, 412),
                                ({'If_Match': tag, 'Accept': 'text/event-stream'}, 400),
                                ({'If_Unmodified_Since': date}, 400),
                                ({'If_Modified_Since': date}, 200), ({'If_Range': tag}, 200)):
            self.assertEqual(get(host, VIEW, **headers)[0], status, headers)
        for path in '/order/list_entities', '/order/read_changes', '/openapi.json':
            for headers in {'If_Match': tag}, {'If_None_Match': '*'}:
                self.assertEqual(get(host, path, **headers)[0], 400, (path, headers))
        self.assertEqual(get(host, '/openapi.json', If_None_Match=tag)[0], 200)

    def test_waiters_at_any_host_get_the_newest_answer_through_a_kill_and_none_that_is_older(self):
        four = start(self, 4)
        streams = [self.stream_at(host) for host in four]
        self.assertEqual([next(stream) for stream in streams], [0] * 4)
        shard = json.loads(ctl.do(four[0], 'entity', 'stock', 'tea'))['shard']
        groups = [g for host in four
                  for g in json.loads(ctl.do(host, '--json', 'groups'))['groups']]
        leader = next(g['leader_id'] for g in groups if g['name'] == shard) or 1
        killed = four.pop(leader - 1)
        streams.pop(leader - 1)
        for count in range(1, 41):
            if count == 20:
                held = [self.wait_at(host) for host in four]
                killed.kill()
            self.assertEqual(restock(four[count % 3]), count)
        for connection in held:
            self.assertGreaterEqual(receive(connection)[2], 20)
        for stream in streams:
            seen = [0]
            while seen[-1] != 40:
                seen.append(next(stream))
            self.assertEqual(seen, sorted(set(seen)))

    def test_a_stream_omits_the_answer_that_its_client_has(self):
        host, = start(self, 1)
        stream = self.stream_at(host, Last_Event_ID=get(host, VIEW)[1].strip('"'))
        restock(host)
        self.assertEqual(next(stream), 1)

    def test_waiters_get_half_of_the_connections_and_end_with_their_clients_and_at_a_stop(self):
        host, = start(self, 1, '--troupe.api-max-connections=8')
        stream = self.stream_at(host)
        held = [self.wait_at(host) for _ in range(3)]
        tag = get(host, VIEW)[1]
        self.assertEqual(get(host, VIEW, If_None_Match=tag, Prefer='wait=1')[0], 503)
        self.assertEqual(get(host, VIEW, If_None_Match='"old"', Prefer='wait=1')[0], 200)
        self.assertEqual(restock(host, 'cup'), 1)
        held.pop().close()
        nodes.await_until(
            'room', lambda: get(host, VIEW, If_None_Match=tag, Prefer='wait=1')[0] == 304, 60)
        host.process.terminate()
        self.assertEqual([receive(connection)[0] for connection in held], [304, 304])
        self.assertEqual(list(stream), [0])
        self.assertEqual(host.end(), 0)

    def test_a_request_behind_a_waiter_releases_it(self):
        host, = start(self, 1)
        head = f'GET {VIEW} HTTP/1.1\r\nHost: localhost\r\n'
        with socket.create_connection(('127.0.0.1', host.api_port), 100) as s:
            s.sendall(f'{head}If-None-Match: *\r\nPrefer: wait=200\r\n\r\n'.encode())
            get(host, VIEW)
            s.sendall(f'{head}Connection: close\r\n\r\n'.encode())
            with s.makefile('rb') as file:
                self.assertRegex(file.read().decode(), r'(?s)^HTTP/1.1 304.*HTTP/1.1 200.*\n0$')

    def test_a_replicated_actor_has_waiters_too(self):
        three = hosts.start(self, 'first_actor', 3, program='testing/api/orders')
        held = [self.wait_at(host, '/order/view') for host in three]
        three[0].call('/order/add', {'cents': 5})
        self.assertEqual([receive(connection)[2]['cents'] for connection in held], [5] * 3)

    def test_requests_for_one_run_get_its_result_and_so_do_the_feed_and_the_listing(self):
        three = start(self, 3)
        purchase = {'customer': 'ann', 'card': 'good'}
        # The feed answers 503 while a shard cannot be read.
        cursor = nodes.await_until(
            'the feed', lambda: get(three[2], '/order/read_changes')[2].get('cursor'), 60)
        feed = send(three[2], f'/order/read_changes?cursor={cursor}', Prefer='wait=50')
        self.addCleanup(feed.close)
        restock(three[0])
        three[0].call('/cart/ann/add', {'item': 'tea'})
        self.assertEqual(get(three[0], '/purchase/1/result')[0], 404)
        with futures.ThreadPoolExecutor() as pool:
            answers = pool.map(
                lambda host: host.call('/purchase/1/run', purchase, Prefer='wait=100'), three)
            self.assertEqual(list(answers), [(200, 'paid')] * 3)
        self.assertEqual(get(three[1], VIEW)[2], 0)
        self.assertEqual(three[1].call('/purchase/1/run', {**purchase, 'card': 'other'})[0], 409)
        self.assertEqual(three[1].call('/purchase/2/run', purchase),
                         (422, {'error': 'the cart is empty', 'may_have_taken_effect': True}))
        self.assertEqual([(c['key'], c['state']['status']) for c in receive(feed)[2]['all']],
                         [('1', 'paid')])
        self.assertEqual(get(three[1], '/order/list_entities?limit=5')[2],
                         {'keys': ['1'], 'has_more': False})
        for wrong in 'list_entities?limit=0', 'list_entities?limt=1', 'read_changes?cursor=x':
            self.assertEqual(get(three[1], f'/order/{wrong}')[0], 400, wrong)

    def test_a_cancelled_run_gives_its_items_back(self):
        with socket.create_server(('127.0.0.1', 0)) as silent:
            host, = start(self, 1, f'--payment-url=http://127.0.0.1:{silent.getsockname()[1]}')
            restock(host)
            host.call('/cart/ann/add', {'item': 'tea'})
            purchase = {'customer': 'ann', 'card': 'good'}
            self.assertEqual(host.call('/purchase/1/run', purchase, Prefer='wait=1')[0], 202)
            nodes.await_until('the charge', lambda: 'charge' in ctl.do(host, 'tasks'), 60)
            self.assertEqual(host.call('/purchase/1/cancel'), (200, {}))
            nodes.await_until('the refund', lambda: 'cancel_charge' in ctl.do(host, 'tasks'), 60)
            task, = json.loads(ctl.do(host, '--json', 'tasks'))['tasks']
            ctl.do(host, 'fail-task', task['id'])
            self.assertIn(get(host, '/purchase/1/result', Prefer='wait=100')[0], (410, 422))
            self.assertEqual(get(host, VIEW)[2], 1)


if __name__ == '__main__':
    unittest.main()
