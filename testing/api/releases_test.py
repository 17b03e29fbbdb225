"""A service goes through the releases of orders.cc, host by host."""

import contextlib
import json
import os
import pathlib
import subprocess
import unittest

from testing.api import hosts
from testing.process import nodes, programs

PROGRAM = 'testing/api/orders'
LARGE = {'cents': 5_000_000_000}
DATE = {'from': '2030-01-31T12:00:00Z', 'sender': 'a webhook'}


def start(test, release, count):
    return hosts.start(test, release, count, program=PROGRAM)


def ctl(host, *words):
    command = [nodes.CTL, f'--node=127.0.0.1:{host.raft_port}', '--timeout=60s', *words]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def stop(host):
    nodes.await_until('health', lambda: ctl(host, 'health').returncode == 0, 120)
    host.process.terminate()
    assert host.end() == 0, host.log()


def restart(host, release):
    stop(host)
    host.command[1] = f'AS={release}'
    host.start().await_api()


def check(release, against):
    done = subprocess.run([PROGRAM, f'--troupe.check-against={against}'], text=True, check=False,
                          env={**os.environ, 'AS': release}, capture_output=True)
    return done.returncode, done.stdout


class ReleasesTest(unittest.TestCase):
    maxDiff = None

    def await_status(self, status, host, *request):
        """Until then, the request gets only 503, and has no effect."""
        def is_answered():
            got, body = host.call(*request)
            self.assertTrue(got == status or (got, body['may_have_taken_effect']) == (503, False),
                            (got, body))
            return got == status and [body]
        return nodes.await_until(f'{status} for {request}', is_answered, 60)[0]

    def assert_waits(self, cluster, *request):
        for host in cluster:
            # A host knows the other programs as of half a second ago.
            nodes.await_until(f'503 for {request}', lambda h=host: h.call(*request)[0] == 503, 5)
            self.await_status(503, host, *request)

    def test_a_client_of_the_first_release_works_through_a_rename_a_removal_and_a_widening(self):
        three = start(self, 'first', 3)
        document = pathlib.Path(nodes.make_dir(), 'openapi.json')
        document.write_text(json.dumps(three[0].call('/openapi.json', method='GET')[1]), 'utf-8')
        client = programs.Program(self, 'perl', 'testing/api/orders_client.pl', str(document),
                                  *(f'http://127.0.0.1:{host.api_port}' for host in three)).start()

        def await_rounds():
            enough = len(client.lines) + 10
            nodes.await_until('the client', lambda: client.process.poll() is not None
                              or len(client.lines) >= enough, 120)
            self.assertIsNone(client.process.poll(),
                              pathlib.Path(client.directory, 'log').read_text('utf-8'))
        # Each release, with requests that only it takes.
        for release, requests in (('renamed', [('/purchase/bob/discount', {'rate': 30})]),
                                  ('shortened', []),
                                  ('widened', [('/purchase/bob/add', LARGE)])):
            await_rounds()
            code, said = check(release, f'127.0.0.1:{three[0].raft_port}')
            self.assertEqual((code, '`cents` is int64' in said), (0, release == 'widened'), said)
            for host in three:
                restart(host, release)
                await_rounds()
                for request in requests if host is not three[-1] else ():
                    self.assert_waits(three if release == 'widened' else three[2:], *request)
            for request in requests:
                self.await_status(200, three[0], *request)
        self.assertEqual(client.end(), 0)
        self.assertEqual(three[1].call('/order/bob/view'),
                         (200, {**LARGE, 'rate': 30, 'percent': 30}))
        self.assertNotIn('has the place', ''.join(host.log() for host in three))

    def test_at_any_node_of_an_actor_only_what_needs_the_new_program_gets_503(self):
        three = start(self, 'first_actor', 3)
        self.await_status(200, three[0], '/order/add', {'cents': 1})
        restart(three[0], 'widened_actor')
        self.assert_waits(three, '/order/add', LARGE)
        self.assert_waits(three[1:], '/order/due_date', DATE)
        for cents, host in enumerate(three, 2):
            self.assertEqual(self.await_status(200, host, '/order/add', {'cents': 1}), cents)
            self.assertEqual(host.call('/order/add', {'sense': 1})[0], 400)
            self.assertEqual(host.call('/order/subtract')[0], 404)
        three[0].kill()
        self.assertEqual(three[1].call('/order/due_date', DATE)[0], 503)
        three[0].start().await_api()
        for host in three[1:]:
            restart(host, 'widened_actor')
            self.assertIn(three[0].call('/order/due_date', DATE)[0], (200, 503))
        self.assertEqual(self.await_status(200, three[2], '/order/due_date', DATE),
                         '2030-02-01T12:00:00Z')

    def test_a_write_without_an_appended_field_gets_400_only_after_the_rollout(self):
        three = start(self, 'shortened', 3)
        request = '/purchase/ann/add', {'cents': 1}
        self.await_status(200, three[0], *request)
        code, said = check('extended', f'127.0.0.1:{three[0].raft_port}')
        self.assertEqual((code, said.count('required')), (0, 1), said)
        self.assertIn('field 2 (reason) is new and required', said)
        restart(three[0], 'extended')
        self.assertEqual(three[0].call(*request)[0], 503)
        self.assertEqual(self.await_status(400, three[0], request[0], {})['error'],
                         'cents: it is required')
        self.assertEqual(self.await_status(200, three[1], *request), 2)
        for host in three[1:]:
            restart(host, 'extended')
        self.assertEqual(self.await_status(400, three[0], *request)['error'],
                         'reason: it is required')

    def test_an_old_host_without_a_replica_of_the_shard_passes_a_wider_result_on(self):
        four = start(self, 'first', 4)

        nodes.await_until('health', lambda: ctl(four[0], 'health').returncode == 0, 120)
        old = next(host for host in four if 'entities-0' not in ctl(host, 'groups').stdout)
        new = [host for host in four if host is not old]
        for host in new:
            restart(host, 'widened')

        def key_with_a_wide_sum():
            return next((key for key in 'abcdefgh'
                         if new[0].call(f'/order/{key}/add', LARGE)[0] == 200), None)
        key = nodes.await_until('a wide sum', key_with_a_wide_sum, 60)
        self.assertEqual(self.await_status(200, old, f'/order/{key}/add', {'cents': 1}),
                         LARGE['cents'] + 1)

    def assert_refused(self, host, release, advice):
        """The host answers no request, and exits. It then has its former program again."""
        first, host.command[1] = host.command[1], f'AS={release}'
        host.start()
        while host.process.poll() is None:
            with contextlib.suppress(ConnectionError):
                self.assertEqual(host.call('/order/ann/view')[0], 503)
        self.assertEqual(host.end(), 2)
        self.assertIn(advice, host.log().splitlines()[-1])
        host.command[1] = first

    def test_the_check_and_the_start_refuse_an_undeclared_name(self):
        host, = start(self, 'first', 1)
        self.await_status(200, host, '/order/ann/rebate', {'percent': 30})
        backup = nodes.make_dir() + '/backup'
        self.assertEqual(ctl(host, 'backup', backup).returncode, 0)
        advice = 'troupe::former_name(f, x.credit, "percent")'
        for against in f'127.0.0.1:{host.raft_port}', backup:
            code, said = check('careless', against)
            self.assertEqual((code, said.count(advice)), (1, 1), said)
            self.assertEqual(check('shortened', against)[0], 0)
        for end in hosts.Host.kill, stop:  # only the second leaves a snapshot
            end(host)
            self.assert_refused(host, 'careless', advice)
            host.start().await_api()
            self.assertEqual(self.await_status(200, host, '/order/ann/view')['percent'], 30)

    def test_a_refused_host_passes_no_request_on_while_the_others_serve(self):
        for kind, path in ('', '/order/ann/'), ('_actor', '/order/'):
            three = start(self, 'first' + kind, 3)
            self.await_status(200, three[0], path + 'rebate', {'percent': 30})
            stop(three[2])
            self.assert_refused(three[2], 'careless' + kind, '`credit` has the place')
            self.await_status(200, three[0], path + 'add', {'cents': 1})
            three[2].start().await_api()
            self.assertEqual(self.await_status(200, three[2], path + 'view'),
                             {'cents': 1, 'percent': 30})
            for host in three:
                host.kill()

    def test_a_host_with_an_empty_directory_is_refused_too(self):
        first, = start(self, 'first', 1)
        self.await_status(200, first, '/order/ann/rebate', {'percent': 30})
        stop(first)
        address = f'127.0.0.1:{first.raft_port}'
        first.command.remove(f'--troupe.cluster=1={address}')
        first.command += [f'--troupe.address={address}', f'--troupe.join={address}']
        first.start().await_api()
        port = nodes.free_ports()
        new = hosts.Host(self, 'first', 1, port, f'--troupe.address=127.0.0.1:{port}',
                         f'--troupe.join={address}', program=PROGRAM)
        self.assert_refused(new, 'careless', '`credit` has the place')
        new.start().await_api()
        self.assertEqual(self.await_status(200, new, '/order/ann/view')['percent'], 30)

    def test_an_export_of_the_first_release_is_imported_by_the_last(self):
        (old,), (new,) = start(self, 'first', 1), start(self, 'widened', 1)
        self.await_status(200, old, '/order/ann/rebate', {'note': 'a friend', 'percent': 30})
        export = nodes.make_dir() + '/all.jsonl'
        self.assertEqual(ctl(old, 'entities', 'export', export).returncode, 0)
        self.await_status(200, new, '/purchase/ann/view')
        self.assertEqual(ctl(new, 'entities', 'import', export).returncode, 0)
        for name in 'order', 'purchase':
            self.assertEqual(json.loads(ctl(new, 'entity', name, 'ann').stdout)['state'],
                             {'cents': 0, 'rate': 30})

    def test_a_handler_chooses_its_status_and_a_message_requires_or_ignores_fields(self):
        host, = start(self, 'widened', 1)
        self.assertEqual(self.await_status(404, host, '/purchase/ann/due_date', DATE),
                         {'error': 'there is no such purchase', 'may_have_taken_effect': False})
        self.assertEqual(self.await_status(400, host, '/purchase/ann/due_date', {})['error'],
                         'from: it is required')
        document = host.call('/openapi.json', method='GET')[1]
        self.assertEqual(document['components']['schemas']['purchase.due_date.result'],
                         {'type': 'string', 'format': 'date-time'})


if __name__ == '__main__':
    unittest.main()
