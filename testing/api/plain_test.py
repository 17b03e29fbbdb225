"""Services of plain structs: without options, and beside a twin with `inspect`."""

import contextlib
import http.client
import os
import subprocess
import unittest

from testing.api import hosts
from testing.process import nodes, programs

EXAMPLES = 'tools/examples/'
PLAIN, BY_HAND = EXAMPLES + 'booking_host', 'testing/api/booking_by_hand'
OLDER = os.environ.get('TROUPE_OLDER')  # a folder with the programs of the last release


class PlainTest(unittest.TestCase):

    def stop(self, program):
        program.process.terminate()
        self.assertEqual(program.end(), 0, program.end_of_log())

    def deploy(self, host, program):
        address = f'127.0.0.1:{host.raft_port}'
        check = subprocess.run([program, f'--troupe.check-against={address}'], text=True,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(check.returncode, 0, check.stdout)
        self.stop(host)
        host.command[3] = program
        host.start().await_api()

    def test_without_options_it_keeps_its_data_and_prints_a_request_that_works(self):
        home = nodes.make_dir()
        service = programs.Program(self, 'env', f'HOME={home}', EXAMPLES + 'counter').start()

        def first_answer():
            with contextlib.suppress(ConnectionRefusedError), contextlib.closing(
                    http.client.HTTPConnection('127.0.0.1', 8201, timeout=120)) as connection:
                return hosts.call_over(connection, '/counter/example/add', {'amount': 5})
            return None
        self.assertEqual(nodes.await_until('an open port', first_answer, 120), (200, 5))
        self.stop(service)
        self.assertTrue(os.listdir(f'{home}/.local/share/troupe-services/counter'))
        service.lines.clear()
        service.start()
        nodes.await_until('its greeting', lambda: len(service.lines) == 2, 120)
        request = service.lines[1].removeprefix('Try: ')
        self.assertEqual(subprocess.check_output(f'no_proxy=* {request} -s', shell=True), b'5\n')

    def test_both_styles_have_one_document_and_replace_each_other(self):
        host, = hosts.start(self, '', 1, program=BY_HAND)
        document = host.call('/openapi.json', None, 'GET')
        for program in PLAIN, BY_HAND:
            self.deploy(host, program)
            self.assertEqual(host.call('/openapi.json', None, 'GET'), document)

    def test_a_run_goes_on_through_a_rollout_of_the_other_style(self):
        cluster = hosts.start(self, '', 3, program=f'{OLDER}/booking_host' if OLDER else BY_HAND)
        for host in cluster:
            run = f'/booking/{host.number}/run', {'title': 'opera', 'seats': 30 + host.number}
            self.assertEqual(host.call(*run, Prefer='wait=1')[0], 202)
            self.deploy(host, PLAIN)
        for host in cluster:
            self.assertEqual(host.call(f'/booking/{host.number}/confirm'), (200, {}))
            self.assertEqual(host.call(f'/booking/{host.number}/result', Prefer='wait=100'),
                             (200, f'{30 + host.number} tickets'))
        status, body = cluster[0].call('/booking/late/run', {'title': 'opera', 'seats': 5})
        self.assertEqual((status, body['error']), (422, "the step 'reserve' has failed: sold out"))

    def run_client(self, service):
        host, = hosts.start(self, '', 1, program=f'{EXAMPLES}{service}_host')
        return host, programs.Program(self, f'{EXAMPLES}{service}_client',
                                      f'127.0.0.1:{host.raft_port}').start()

    def test_a_client_calls_methods_and_waits_for_a_change(self):
        host, client = self.run_client('subscriptions')
        nodes.await_until('the credit', lambda: host.call('/account/ann/view') == (200, 100), 120)
        self.assertEqual(host.call('/account/ann/debit', {'cents': 1})[0], 404)
        host.call('/subscription/ann/subscribe')
        self.assertEqual((client.end(), client.lines), (0, ['100', '0']))

    def test_a_client_starts_a_run_and_waits_for_its_result(self):
        _, client = self.run_client('booking')
        self.assertEqual((client.end(), client.lines), (0, ['3 tickets']))


if __name__ == '__main__':
    unittest.main()
