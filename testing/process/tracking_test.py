"""CLIENT TRACKING and CLIENT REPLY answer as in Redis, and no fault loses an invalidation."""

import signal
import threading
import time
import unittest

from testing.process import nodes, redis_server, resp

ALL_KEYS = b'>2\r\n$10\r\ninvalidate\r\n_\r\n'

COMMANDS = """GETREDIR, TRACKINGINFO, CACHING yes, TRACKING maybe, TRACKING on nosuch, REPLY maybe,
TRACKING on PREFIX a, TRACKING on BCAST OPTIN, TRACKING on OPTIN OPTOUT, TRACKING on REDIRECT x,
TRACKING on REDIRECT 999999, TRACKING on OPTIN NOLOOP, CACHING no, CACHING maybe, CACHING yes,
TRACKINGINFO, GETREDIR, TRACKING on OPTOUT, TRACKING on BCAST, TRACKING off,
TRACKING on BCAST PREFIX b PREFIX a, TRACKING on BCAST PREFIX c, TRACKINGINFO, TRACKING off,
TRACKING on BCAST, TRACKINGINFO, TRACKING off, REPLY on"""


def invalidation(key: str) -> bytes:
    return b'>2\r\n$10\r\ninvalidate\r\n' + resp.encode([key])


def ask(connection: resp.Connection, *words: object) -> bytes:
    connection.send(resp.encode(words))
    return connection.read_bytes()


def pushes_before_reply(connection: resp.Connection, *words: object) -> set[bytes]:
    connection.send(resp.encode(words))
    pushes = set()
    while (message := connection.read_bytes()).startswith(b'>'):
        pushes.add(message)
    return pushes


class TrackingTest(unittest.TestCase):

    def connect(self, port: int, *options: str) -> resp.Connection:
        connection = resp.Connection(port)
        self.addCleanup(connection.close)
        ask(connection, 'HELLO', 3)
        if options:
            self.assertEqual(connection.call('CLIENT', 'TRACKING', *options), 'OK')
        return connection

    def cluster(self, *flags: str) -> list[nodes.Node]:
        """Returns the leader first."""
        cluster = nodes.three_nodes(self, *flags)
        leader = nodes.await_leader(cluster)
        return sorted(cluster, key=lambda node: node is not leader)

    def test_replies_are_those_of_redis(self) -> None:
        ours = self.connect(nodes.one_node(self).start().client_port)
        theirs = self.connect(redis_server.start(self))
        for command in COMMANDS.split(','):
            words = ['CLIENT', *command.split()]
            with self.subTest(command):
                self.assertEqual(ask(ours, *words), ask(theirs, *words))

    def test_a_cache_at_a_follower_ends_with_the_last_value_through_a_failover(self) -> None:
        leader, follower, other = self.cluster()
        reader = self.connect(follower.client_port, 'ON')

        def write() -> None:
            for i in range(200):
                if i == 100:
                    leader.kill()
                other.call('SET', 'k', i)
            other.call('SET', 'k', 'last')
        writer = threading.Thread(target=write)
        writer.start()
        self.addCleanup(writer.join)
        # It reads only after an invalidation, so it times out if one is lost or comes too early.
        while (value := ask(reader, 'GET', 'k')) != b'$4\r\nlast\r\n':
            while value.startswith(b'>'):
                value = reader.read_bytes()
            if value == b'$4\r\nlast\r\n':
                break
            if not value.startswith(b'-'):
                self.assertIn(reader.read_bytes(), (invalidation('k'), ALL_KEYS))

    def test_noloop_and_expiry_at_the_leader_and_at_a_follower(self) -> None:
        for machine in 'memory', 'rocksdb':
            leader, follower, other = self.cluster(f'--machine={machine}', *nodes.PATIENT)
            for node in leader, follower:
                # A follower may still tell of earlier writes.
                own, theirs, brief = (node.number + key for key in ('own', 'theirs', 'brief'))
                client = self.connect(node.client_port, 'ON', 'BCAST', 'PREFIX', node.number,
                                      'NOLOOP')
                self.assertEqual(client.pipeline([('SET', own, i) for i in range(50)]), ['OK'] * 50)
                other.call('SET', theirs, 1)
                self.assertEqual(client.read_bytes(), invalidation(theirs))
                self.assertEqual(client.call('SET', brief, 1, 'PX', 50), 'OK')
                self.assertEqual(client.read_bytes(), invalidation(brief))
            self.doCleanups()

    def test_the_invalidation_of_an_own_write_comes_with_its_reply(self) -> None:
        for node in self.cluster(*nodes.PATIENT)[:2]:
            client = self.connect(node.client_port, 'ON')
            # A busy node may fall back to all keys, but not every time.
            deadline = time.monotonic() + 60
            rounds = exact = 0
            while rounds < 20 or not exact:
                self.assertTrue(exact or time.monotonic() < deadline, 'always all keys')
                key = f'{node.number}.{rounds}'
                pushes_before_reply(client, 'GET', key)
                heard = pushes_before_reply(client, 'EVAL', f'redis.call("set", "{key}", 1)', 0)
                heard |= pushes_before_reply(client, 'PING')
                self.assertTrue(heard & {invalidation(key), ALL_KEYS}, heard)
                exact += heard == {invalidation(key)}
                rounds += 1

    def test_a_node_that_is_cut_off_invalidates_all_keys(self) -> None:
        *others, alone = self.cluster('--retry_timeout=60s')
        reader = self.connect(alone.client_port, 'ON')
        ask(reader, 'GET', 'k')
        for node in others:
            node.signal(signal.SIGSTOP)
        reader.send(resp.encode(['GET', 'never answered']))
        self.assertEqual(reader.read_bytes(), ALL_KEYS)


if __name__ == '__main__':
    unittest.main()
