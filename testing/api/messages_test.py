"""What the callers of public messages get."""

import collections
import contextlib
import http.client
import json
import os
import pathlib
import pty
import signal
import subprocess
import threading
import unittest

from testing.api import hosts
from testing.process import ctl, nodes

PARCEL = {'in': 'box', 'counts': {'nail': 2**63 - 1}, 'weight': None, 'label': {'1': 7},
          'cooling': [True, 60], 'inner': []}


def run_on_terminal(host, *words, on_progress=lambda: None):
    """Returns the exit code of ctl, and what it has shown."""
    terminal, stderr = pty.openpty()
    with open(terminal, 'rb', buffering=0) as screen, subprocess.Popen(
            [nodes.CTL, f'--node=127.0.0.1:{host.raft_port}', '--timeout=20s', *words],
            stdout=subprocess.DEVNULL, stderr=stderr) as process:
        os.close(stderr)
        shown = b''
        with contextlib.suppress(OSError):  # when ctl has exited
            while more := screen.read(4096):
                shown += more
                on_progress()
    return process.returncode, shown.decode()


def error(status, text, effect=False):
    return status, {'error': text, 'may_have_taken_effect': effect}


class Writer(threading.Thread):
    """Adds to its own key, and goes to the next host when one fails."""

    def __init__(self, cluster, number):
        super().__init__(daemon=True)
        self.cluster, self.at, self.path = cluster, number, f'/shelf/{number}'
        self.counts, self.stopped = collections.Counter(), threading.Event()
        self.start()

    def run(self):
        connections = [host.connect() for host in self.cluster]
        while not self.stopped.wait(0.005):
            connection = connections[self.at % len(connections)]
            try:
                status, body = hosts.call_over(connection, self.path + '/put')
                end = ('done' if status == 200 else
                       'unknown' if body['may_have_taken_effect'] else 'refused')
            except (OSError, http.client.HTTPException) as failure:
                end = 'refused' if isinstance(failure, ConnectionRefusedError) else 'cut'
            self.counts[end] += 1
            if end != 'done':
                connection.close()
                self.at += 1
        for connection in connections:
            connection.close()


class MessagesTest(unittest.TestCase):

    def test_an_entity_serves_only_its_public_messages_under_any_key(self):
        host, = hosts.start(self, 'entities', 1)
        for key in ('ann', 'a%2Fb', 'a%252Fb', '%FF%00', 'a+b', 'a%20b', 'x' * 1024):
            self.assertEqual(host.call(f'/shelf/{key}/put', {'count': 5}), (200, 5), key)
        self.assertEqual(host.call('/shelf/%61nn/put'), (200, 6))
        self.assertEqual(host.call('/shelf/ann/put', {'count': -7}), error(422, 'too few'))
        self.assertEqual(host.call('/shelf/ann/put', {'cuont': 1}),
                         error(400, 'cuont: there is no such field, only count'))
        for path, status in (('ann/clear', 404), ('a/b/put', 404), ('put', 404), ('/put', 400),
                             ('a%/put', 400), ('x' * 1025 + '/put', 400), ('ann/put?count=2', 400)):
            self.assertEqual(host.call('/shelf/' + path)[0], status, path)
        for key in ('', '""', 'a,b', 'x' * 256):
            self.assertEqual(host.call('/shelf/ann/put', Idempotency_Key=key)[0], 400, key)
        self.assertEqual(host.call('/shelf/ann/look'), (200, 6))

    def test_a_write_needs_its_fields_and_an_enum_its_names(self):
        for kind, path in (('actor', '/shelf'), ('entities', '/shelf/ann')):
            host, = hosts.start(self, kind, 1)
            self.assertEqual(host.call(path + '/parcel', PARCEL), (200, PARCEL))
            for body, text in ((None, 'in: it is required'),
                               ({**PARCEL, 'cooling': [True]}, 'cooling[1]: it is required'),
                               ({**PARCEL, 'inner': [{'in': 'box'}]},
                                'inner[0].label: it is required'),
                               ({**PARCEL, 'in': 7}, 'in: expected one of piece, box')):
                self.assertEqual(host.call(path + '/parcel', body), error(400, text))
            self.assertEqual(host.call(path + '/look_get', {'pace': 100})[1]['pace'], 100)
            self.assertEqual(host.call(path + '/look_get?pace=99', method='GET'),
                             error(400, 'pace: expected one of slow, 100'))

    def test_a_read_is_also_a_get_with_its_fields_in_the_query(self):
        host, = hosts.start(self, 'entities', 1)
        host.call('/shelf/ann/put')
        self.assertEqual(host.call('/shelf/ann/look', method='GET'), (200, 1))
        path = '/shelf/ann/look_get?'
        _, got = host.call(path + 'text=5+%2B%FF&&small=1.0E1&words=null&words&pace=slow&wait=PT1S',
                           method='GET')
        self.assertEqual([got[name] for name in ('text', 'small', 'words', 'pace', 'wait')],
                         [{'base64': 'NSAr/w=='}, 10, ['null', ''], 'slow', 1000])
        for query, words in (('small=1&small=2', 'small: it is there twice'), ('text=%', '%25'),
                             ('smal=1', 'smal: there is no such field'), ('flag=', 'true or false'),
                             ('parts={', 'parts: no valid JSON'), ('%FF=%FF', 'no such field'),
                             ('at=1893456000000', 'at: it looks like milliseconds')):
            status, body = host.call(path + query, method='GET')
            self.assertEqual(status, 400, query)
            self.assertIn(words, body['error'])
        self.assertEqual(host.call(path, {'small': 1}, 'GET')[0], 400)
        self.assertEqual(host.call(path, method='PUT')[0], 405)

    def test_a_key_gives_the_first_answer_at_any_host_and_after_a_restart_of_all(self):
        for kind, path in (('actor', '/shelf'), ('entities', '/shelf/ann')):
            cluster = hosts.start(self, kind, 2)
            self.assertEqual(cluster[0].call(path + '/put', Idempotency_Key='k'), (200, 1))
            self.assertEqual(cluster[0].call(path + '/put', X_Idempotency_Key='k'), (200, 1))
            cluster[0].call(path + '/tag', '{"marks":{"1":true,"2":true}}', Idempotency_Key='t')
            cluster[0].process.terminate()  # with a snapshot
            cluster[0].end()
            cluster[1].kill()
            for host in [host.start() for host in cluster]:
                host.await_api()
                self.assertEqual(host.call(path + '/put', {'count': 1}, Idempotency_Key='"k"'),
                                 (200, 1))
                self.assertEqual(host.call(path + '/put', {'count': 2}, Idempotency_Key='k'),
                                 error(422, 'the idempotency key was used with another message'))
                self.assertEqual(host.call(path + '/tag', '{"marks":[[2,true],[1,true]]}',
                                           Idempotency_Key='t'), (200, {}))
                self.assertEqual(host.call(path + '/look', Idempotency_Key='k'), (200, 3))

    def test_an_export_moves_the_entities_to_another_number_of_shards(self):
        (old,), (new,) = hosts.start(self, 'entities', 1), hosts.start(self, 'more_shards', 1)
        file, copy = pathlib.Path(old.directory, 'in'), pathlib.Path(old.directory, 'out')
        lines = [json.dumps({'type': 'shelf', 'key': f'k{n}', 'state': {'count': n}})
                 for n in range(3000)]
        file.write_text('\r\n'.join(['', *lines, '{"type": "shelf", "key": "x"}']), 'utf-8-sig')
        ctl.do(old, 'entities')
        self.assertIn('line 3002: it has no state; nothing was written',
                      ctl.run(old.raft_port, 'entities', 'import', file, timeout=30)[2])
        file.write_text('\n'.join([lines[0], lines[0]]), 'utf-8')
        self.assertIn('line 2: an earlier line has this type and key',
                      ctl.run(old.raft_port, 'entities', 'import', file, timeout=30)[2])
        self.assertEqual(ctl.do(old, 'entities', 'list'), '')
        file.write_text('\n'.join(lines), 'utf-16')
        ctl.do(old, 'entities', 'import', str(file))
        old.call('/shelf/%FF/put')
        ctl.do(old, 'entities', 'freeze')
        self.assertEqual(old.call('/shelf/k1/put')[0], 503)
        ctl.do(old, 'entities', 'export', str(copy))
        ctl.do(new, 'entities', 'import', str(copy))
        self.assertEqual(ctl.do(new, 'entities'), 'store::shelf: 3001\n')
        self.assertCountEqual(ctl.do(new, 'entities', 'export', '-').splitlines(),
                              copy.read_text('utf-8').splitlines())
        self.assertEqual(new.call('/shelf/%FF/put'), (200, 2))
        self.assertEqual(ctl.run(new.raft_port, 'entities', 'import', copy, timeout=30)[0], 4)
        self.assertEqual(new.call('/shelf/%FF/look'), (200, 2))

    def test_an_import_shows_its_progress_and_outlives_the_host_that_ctl_has_asked(self):
        first, second, _ = hosts.start(self, 'entities', 3)
        self.assertEqual(first.call('/shelf/used/put')[0], 200)
        ctl.do(first, 'entities')
        file = pathlib.Path(second.directory, 'in')
        file.write_text('\n'.join(
            json.dumps({'type': 'shelf', 'key': f'k{n}', 'state': {'count': n}, 'timers': []})
            for n in range(3000)), 'utf-8')
        code, shown = run_on_terminal(first, 'entities', 'import', file, on_progress=first.kill)
        self.assertEqual(code, 0, shown)
        self.assertRegex(shown, '(?s)checks [#.]+ [0-9]+ %.*imports [#.]+ [0-9]+ %')
        self.assertEqual(ctl.do(second, 'entities'), 'store::shelf: 3001\n')
        self.assertRegex(run_on_terminal(second, 'entities', 'export', f'{file}2')[1],
                         'exports [#.]+ [0-9]+ %')

    def test_an_actor_keeps_what_it_did_before_an_error_and_says_so(self):
        host, = hosts.start(self, 'actor', 1)
        self.assertEqual(host.call('/shelf/put', {'count': -7}), error(422, 'too few', True))
        self.assertEqual(host.call('/shelf/restock'),
                         error(503, 'requires version 1; the cluster runs 0'))
        self.assertEqual(host.call('/shelf/look'), (200, -7))

    def test_a_message_that_the_program_cannot_decode_stays_out_of_the_log(self):
        host, = hosts.start(self, 'actor', 1)
        self.assertEqual(host.call('/shelf/tag', {'marks': {'1': True, '01': True}})[0], 400)
        self.assertEqual(host.call('/shelf/tag', {'marks': {'1': True}}), (200, {}))

    def test_a_group_is_served_by_a_host_without_a_replica_and_only_as_its_own_kind(self):
        first, second = hosts.start(self, 'groups', 2)
        ctl.do(first, 'create-group', 'secret', 'store::vault', '1')
        ctl.do(first, 'create-group', 'east', 'store::shelf', '1')
        nodes.await_until('the group', lambda: second.call('/shelf/east/put') == (200, 1), 60)
        self.assertEqual(first.call('/shelf/east/look'), (200, 1))
        ctl.do(first, 'remove-group', 'east')
        for path in ('/shelf/east', '/shelf/west', '/shelf/secret', '/vault/secret'):
            self.assertEqual(first.call(path + '/look')[0], 404, path)

    def test_the_commands_for_tasks_name_a_shard_that_has_no_leader(self):
        first, second = hosts.start(self, 'entities', 2)
        ctl.do(first, 'tasks')
        second.kill()
        for words in ['tasks'], ['retry-tasks'], ['fail-task', 'unknown']:
            code, _, said = ctl.run(first.raft_port, *words, timeout=2)
            self.assertNotEqual(code, 0, words)
            self.assertRegex(said, 'entities-[0-9]+ (has no leader|gives no result)')

    def test_without_a_quorum_the_error_tells_the_truth(self):
        cluster = hosts.start(self, 'actor', 2, '--troupe.request-timeout=3s')
        nodes.await_until('a leader', lambda: cluster[0].call('/shelf/look') == (200, 0), 60)
        cluster[1].process.send_signal(signal.SIGSTOP)
        os.waitpid(cluster[1].process.pid, os.WUNTRACED)  # until all its threads have stopped
        status, body = cluster[0].call('/shelf/put')
        self.assertIn((status, body['may_have_taken_effect']), [(503, False), (504, True)])
        self.assertEqual(cluster[0].call('/shelf/look')[0], 503)
        cluster[1].process.send_signal(signal.SIGCONT)
        possible = [(200, 0), (200, int(status == 504))]
        nodes.await_until('the count', lambda: cluster[0].call('/shelf/look') in possible, 60)

    def write_during(self, cluster, end_host, numbers):
        writers = [Writer(cluster, number) for number in numbers]
        for writer in writers:
            self.addCleanup(writer.stopped.set)
        for host in cluster:
            goals = [(w, w.counts['done'] + 10) for w in writers]
            nodes.await_until('writes', lambda: all(w.counts['done'] > n for w, n in goals), 120)
            end_host(host)
            host.start().await_api()
            ctl.do(host, 'health')
        for writer in writers:
            writer.stopped.set()
            writer.join()
        return [(cluster[0].call(w.path + '/look')[1], w.counts) for w in writers]

    def test_a_rollout_answers_each_write_that_took_effect_and_a_kill_doubles_none(self):
        def stop(host):
            host.process.terminate()
            self.assertEqual(host.end(), 0)

        cluster = hosts.start(self, 'entities', 3)
        for stored, counts in self.write_during(cluster, stop, range(6)):
            self.assertEqual(stored, counts['done'], counts)
        for stored, counts in self.write_during(cluster, hosts.Host.kill, range(6, 12)):
            self.assertIn(stored - counts['done'], range(counts['cut'] + counts['unknown'] + 1))

    def test_a_client_that_is_made_from_the_document_calls_the_service(self):
        host, = hosts.start(self, 'entities', 1)

        def call(operation, message):
            return subprocess.run(['perl', 'testing/api/client.pl',
                                   f'http://127.0.0.1:{host.api_port}', operation,
                                   json.dumps(message)], capture_output=True, check=False)

        nested = {**PARCEL, 'weight': 0.5, 'inner': [PARCEL]}
        for operation, message, result in (('put', {'count': 5}, 5), ('parcel', nested, nested)):
            done = call('shelf_' + operation, message)
            self.assertEqual(json.loads(done.stdout or 'null'), result, done.stderr)
        self.assertIn(b'Not in enum list', call('shelf_parcel', {'inner': [{'in': 'bag'}]}).stderr)
        self.assertEqual(host.call('/shelf/a%20b/look'), (200, 5))


if __name__ == '__main__':
    unittest.main()
