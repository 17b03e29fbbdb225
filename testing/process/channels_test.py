"""Publish and subscribe, keyspace notifications, and readers that wait at a stream."""

import contextlib
import os
import random
import unittest

from testing.process import nodes, redis_server, resp
from testing.process.commands import bits, chance, hashes, keys, lists, sets, sorted_sets, strings


class ChannelsTest(unittest.TestCase):

    def connect(self, port):
        return self.enterContext(contextlib.closing(resp.Connection(port, timeout=90)))

    def node_and_redis(self):
        node = nodes.one_node(self)
        node.start()
        node.call('SET', 'ready', 1)
        node.call('FLUSHALL')
        return node.client_port, redis_server.start(self)

    def test_a_subscriber_at_a_surviving_node_misses_nothing_in_a_failover(self):
        cluster = nodes.three_nodes(self, '--retry_timeout=60s')
        leader = nodes.await_leader(cluster)
        for node in cluster:
            node.await_said('machine version 3 from entry')  # before that, no write is retried
        publisher, subscriber = (self.connect(n.client_port) for n in cluster if n is not leader)
        doomed = self.connect(leader.client_port)
        for client in subscriber, doomed:
            client.call('SUBSCRIBE', 'news')
        self.assertEqual(publisher.call('PUBLISH', 'news', 0), 2)
        for first in range(1, 2001, 100):
            numbers = range(first, first + 100)
            publisher.send(b''.join(resp.encode(('PUBLISH', 'news', n)) for n in numbers))
            if first == 1001:
                leader.kill()
        self.assertEqual([subscriber.read()[2] for _ in range(2001)], list(map(str, range(2001))))
        self.assertLessEqual({publisher.read() for _ in range(2000)}, {1, 2})
        nodes.await_until('the dead node is not counted',
                          lambda: publisher.call('PUBSUB', 'NUMSUB', 'news') == ['news', 1], 60)

    def test_a_subscriber_gets_the_same_bytes_as_from_redis(self):
        steps = [(('UNSUBSCRIBE',), 1), (('SUBSCRIBE', 'a', 'b', 'a'), 3),
                 (('PSUBSCRIBE', 'a*'), 1), (('SSUBSCRIBE', 'a'), 1),
                 (('PING',), 1), (('PING', 'x'), 1), (('GET', 'k'), 1),
                 ('PUBLISH', 2), ('SPUBLISH', 1), (('UNSUBSCRIBE', 'b', 'c'), 2),
                 (('PUNSUBSCRIBE',), 1), (('SUNSUBSCRIBE',), 1), (('RESET',), 1), (('GET', 'k'), 1)]
        ports = self.node_and_redis()

        def conversation(port, protocol):
            subscriber, other = self.connect(port), self.connect(port)
            subscriber.send(resp.encode(('HELLO', protocol)))
            subscriber.read_bytes()
            for step, count in steps:
                if isinstance(step, str):
                    yield other.pipeline([(step, 'a', 'hello'), ('PUBSUB', 'NUMSUB', 'a', 'z'),
                                          ('PUBSUB', 'NUMPAT'), ('PUBSUB', 'CHANNELS', 'b*')])
                else:
                    subscriber.send(resp.encode(step))
                yield [subscriber.read_bytes() for _ in range(count)]
        for protocol in 2, 3:
            self.assertEqual(*(list(conversation(port, protocol)) for port in ports))

    def test_a_subscriber_that_quits_at_once_is_answered_and_closed(self):
        client = self.connect(self.node_and_redis()[0])
        self.assertEqual(client.pipeline([('SUBSCRIBE', 'a'), ('QUIT',)]),
                         [['subscribe', 'a', 1], 'OK'])
        self.assertRaises(ConnectionError, client.read)

    def test_a_restarted_node_delivers_nothing_of_what_it_replays(self):
        cluster = nodes.three_nodes(self, '--retry_timeout=60s')
        node = next(n for n in cluster if n is not nodes.await_leader(cluster))
        self.connect(node.client_port).pipeline([('PUBLISH', 'c', 'old')] * 200)
        node.kill()
        subscriber = self.connect(node.start().client_port)
        subscriber.call('SUBSCRIBE', 'c')
        node.call('PUBLISH', 'c', 'new')
        self.assertEqual(subscriber.read(), ['message', 'c', 'new'])

    def test_keyspace_notifications_are_those_of_redis(self):
        seed = int(os.environ.get('TROUPE_SEED') or random.randrange(10**6))
        c = chance.Chance(seed)
        pairs = [(self.connect(port), self.connect(port)) for port in self.node_and_redis()]
        for client, subscriber in pairs:
            client.call('CONFIG', 'SET', 'notify-keyspace-events', 'EA')
            subscriber.call('PSUBSCRIBE', '*')

        def events(client, subscriber, command):
            client.send(resp.encode(command) + resp.encode(('PUBLISH', 'end', '')))
            client.read_bytes(), client.read_bytes()
            return set(iter(lambda: tuple(subscriber.read()[2:]), ('end', '')))
        for _ in range(int(os.environ.get('COMMANDS', 2000))):
            of_type = c.one_of(strings, hashes, lists, sets, sorted_sets, bits, keys)
            command = c.one_of(*of_type.commands(c))
            # Redis announces no BITFIELD that only makes its value longer.
            if command[0] in ('MULTI', 'BITFIELD'):
                continue
            self.assertEqual(*(events(*pair, command) for pair in pairs),
                             f'--test_env=TROUPE_SEED={seed}: {command}')

    def test_a_key_that_expires_is_announced_at_every_node(self):
        cluster = nodes.three_nodes(self, '--notify_keyspace_events=Kx', '--machine=rocksdb')
        subscribers = [self.connect(node.client_port) for node in cluster]
        for subscriber in subscribers:
            subscriber.call('SUBSCRIBE', '__keyspace@3__:k')
        self.connect(cluster[0].client_port).pipeline([('SELECT', 3), ('SET', 'k', 1, 'PX', 50)])
        for subscriber in subscribers:
            self.assertEqual(subscriber.read(), ['message', '__keyspace@3__:k', 'expired'])

    def test_readers_of_a_stream_wait_through_a_failover(self):
        cluster = nodes.three_nodes(self, '--retry_timeout=60s')
        leader = nodes.await_leader(cluster)
        here, there = (node for node in cluster if node is not leader)
        for node in here, there:
            node.call('EXPIREAT', 'none', 1)  # it waits until the node knows the cluster time
        writer, *readers = (self.connect(node.client_port) for node in (here, here, there, there))
        for client in writer, *readers:
            client.call('SELECT', 2)
        writer.call('XADD', 's', '1-0', 'f', 'old')
        writer.call('XGROUP', 'CREATE', 's', 'g', '$')
        for reader in readers[:2]:
            reader.send(resp.encode(('XREAD', 'BLOCK', 0, 'STREAMS', 's', '$')))
        readers[2].send(resp.encode('XREADGROUP GROUP g c BLOCK 0 STREAMS s >'.split()))
        for node, count in (here, 1), (there, 2):
            nodes.await_until('they wait', lambda node=node, count=count:
                              f'blocked_clients:{count}' in node.call('INFO', 'clients'))
        leader.kill()
        writer.call('XADD', 's', '2-0', 'f', 'new')
        for reader in readers:
            self.assertEqual(reader.read(), [['s', [['2-0', ['f', 'new']]]]])
        self.assertIsNone(writer.call('XREAD', 'BLOCK', 20, 'STREAMS', 's', '$'))

        readers[2].send(resp.encode('XREADGROUP GROUP g c BLOCK 0 STREAMS s >'.split()))
        nodes.await_until('it waits', lambda: 'blocked_clients:1' in there.call('INFO', 'clients'))
        writer.call('DEL', 's')
        self.assertEqual(readers[2].read().word, 'NOGROUP')


if __name__ == '__main__':
    unittest.main()
