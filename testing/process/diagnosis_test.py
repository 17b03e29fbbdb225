"""SLOWLOG, MONITOR, CLIENT KILL, CLIENT UNBLOCK and CONFIG SET; and scripts that misbehave."""

import contextlib
import unittest

from testing.process import nodes, resp


class DiagnosisTest(unittest.TestCase):

    def setUp(self):
        self.node = nodes.one_node(self)
        self.node.start()
        self.admin = self.connect()

    def connect(self):
        return self.enterContext(contextlib.closing(self.node.connect()))

    def block(self, client):
        client.send(resp.encode(('BLPOP', 'jobs', 0)))
        nodes.await_until('it waits', lambda: 'flags=b' in self.admin.call('CLIENT', 'LIST'))

    def test_the_slow_log_has_the_slow_command_and_not_those_that_waited_for_it(self):
        self.admin.call('CONFIG', 'SET', 'slowlog-log-slower-than', 900_000, 'slowlog-max-len', 2)
        loop = 'while true do end'
        replies = self.admin.pipeline([('EVAL', loop, 0, 'x' * 130), ('SET', 'k', 1)])
        self.assertEqual([str(r) for r in replies], ['ERR Script exceeded the time limit', 'OK'])
        (record,) = self.admin.call('SLOWLOG', 'GET')
        self.assertEqual(record[3], ['eval', loop, '0', 'x' * 128 + '... (2 more bytes)'])
        self.admin.call('CONFIG', 'SET', 'slowlog-log-slower-than', 0)
        self.admin.pipeline([('GET', 'k')] * 3)
        self.assertEqual(self.admin.pipeline([('SLOWLOG', 'LEN'), ('SLOWLOG', 'RESET'),
                                              ('SLOWLOG', 'GET', -1)]), [2, 'OK', []])

    def test_a_monitor_sees_commands_as_one_line_and_no_password(self):
        monitor = self.connect()
        monitor.call('MONITOR')
        self.admin.pipeline([('SELECT', 1), ('SET', 'k', b'"\r\n\xff'), ('CONFIG', 'GET', 'x'),
                             ('AUTH', 'secret')])
        lines = [monitor.read() for _ in range(3)]
        self.assertRegex(lines[1], r'^\d+\.\d{6} \[1 127\.0\.0\.1:\d+\] ')
        self.assertEqual([line.split('] ')[1] for line in lines],
                         ['"SELECT" "1"', r'"SET" "k" "\"\r\n\xff"', '"AUTH" "(redacted)"'])

    def test_a_killed_client_takes_no_element(self):
        victim = self.connect()
        number = victim.call('CLIENT', 'ID')
        self.block(victim)
        self.assertEqual(self.admin.call('CLIENT', 'KILL', 'TYPE', 'pubsub'), 0)
        self.assertEqual(self.admin.call('CLIENT', 'KILL', 'ID', number), 1)
        self.assertRaises(ConnectionError, victim.read)
        self.admin.call('LPUSH', 'jobs', 'one')
        self.assertEqual(self.admin.call('BLPOP', 'jobs', 30), ['jobs', 'one'])
        self.assertEqual(self.admin.call('CLIENT', 'KILL', 'TYPE', 'normal'), 0)

    def test_an_unblocked_client_gets_nil_or_an_error(self):
        client = self.connect()
        number = client.call('CLIENT', 'ID')
        self.assertEqual(self.admin.call('CLIENT', 'UNBLOCK', number), 0)
        for reason, reply in ('ERROR', 'UNBLOCKED'), ('TIMEOUT', 'None'):
            self.block(client)
            self.assertEqual(self.admin.call('CLIENT', 'UNBLOCK', number, reason), 1)
            self.assertEqual(str(client.read()).split()[0], reply)

    def test_config_set_changes_all_or_nothing(self):
        for wrong in ('maxmemory', 1), ('nothing', 1), ('notify-keyspace-events', '?'):
            self.assertRaises(resp.Error, self.admin.call, 'CONFIG', 'SET', 'maxclients', 1, *wrong)
        self.assertEqual(self.connect().call('PING'), 'PONG')
        self.admin.call('CONFIG', 'SET', 'maxclients', 1)
        self.assertIn('max number of clients', str(self.connect().read()))


class LoopingScriptTest(unittest.TestCase):

    def test_it_harms_only_its_own_call(self):
        cluster = nodes.three_nodes(self, '--retry_timeout=60s', '--script_timeout=1s')
        leader = nodes.await_leader(cluster)
        with contextlib.closing(leader.connect()) as looping:
            looping.send(resp.encode(('EVAL', 'redis.call("incr", "n") while 1 do end', 0)) * 2)
            for i, node in enumerate(cluster * 2):
                self.assertEqual(node.call_once('EVAL', 'return redis.call("incr", "n")', 0), i + 1)
            for _ in range(2):
                self.assertIn('time limit', str(looping.read()))
        self.assertNotIn('makes no progress', leader.log())
        for node in cluster:
            node.kill()
        for node in cluster:
            node.start()
        self.assertEqual(cluster[0].call('GET', 'n'), '6')

    def test_one_that_only_reads_does_not_cost_the_leadership(self):
        leader = nodes.await_leader(nodes.three_nodes(self, '--script_timeout=4s'))
        leader.await_said('machine version 3 from entry')
        with contextlib.closing(leader.connect()) as looping:
            looping.send(resp.encode(('EVAL_RO', 'while 1 do end', 0)))
            self.assertIn('time limit', str(looping.read()))
        self.assertNotIn('makes no progress', leader.log())

    def test_resetstat_resets_the_statistics_but_not_the_ids_of_clients(self) -> None:
        node = nodes.one_node(self).start()
        node.call('MGET', 'a', 'b')
        earlier = node.call('CLIENT', 'ID')
        self.assertEqual(node.call('CONFIG', 'RESETSTAT'), 'OK')
        node.call('GET', 'a')
        self.assertRegex(node.call('INFO', 'stats'), r'(?s)received:2\r.*processed:2\r.*misses:1\r')
        self.assertGreater(node.call('CLIENT', 'ID'), earlier)

    def test_maxage_kills_only_older_clients(self) -> None:
        node = nodes.one_node(self).start()
        old = node.connect()
        self.addCleanup(old.close)
        nodes.await_until('it ages', lambda: ' age=0 ' not in old.call('CLIENT', 'INFO'))
        self.assertEqual(node.call('CLIENT', 'KILL', 'MAXAGE', 3600), 0)
        node.call('CLIENT', 'KILL', 'MAXAGE', 1)
        self.assertRaises(OSError, old.call, 'PING')


if __name__ == '__main__':
    unittest.main()
