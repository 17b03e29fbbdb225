"""The guide's plain structs open what its services with `inspect` stored in release 0.7.0."""

import tarfile
import unittest

from testing.api import hosts
from testing.process import nodes


class GuideTest(unittest.TestCase):

    def open(self, name, folder=''):
        port = nodes.free_ports()
        host = hosts.Host(self, '', 1, port, f'--troupe.address=127.0.0.1:{port}',
                          program=f'tools/examples/{folder}{name}')
        host.command.remove('--troupe.id=1')
        host.command[-1] = f'--troupe.data-dir={host.directory}/{name}'
        with tarfile.open('testing/released/data/0.7.0-guide.tar.xz') as archive:
            archive.extractall(host.directory, (f for f in archive if f.name.split('/')[0] == name))
        host.start().await_api()
        return host.call

    def await_answer(self, call, path, answer):
        nodes.await_until(f'{answer} at {path}', lambda: call(path) == (200, answer), 120)

    def test_a_counter_knows_its_value_and_its_idempotency_key(self):
        call = self.open('counter')
        add = '/counter/visits/add', {'amount': 5}
        self.assertEqual(call(*add, Idempotency_Key='counter/visits/add'), (200, 5))
        self.assertEqual(call(*add), (200, 10))

    def test_wallets_have_their_money(self):
        call = self.open('wallet', 'wallet/')
        self.assertEqual(call('/wallet/ann/pay', {'to': 'bob', 'cents': 1}), (200, 699))
        self.await_answer(call, '/wallet/bob/balance', 301)

    def test_a_room_has_its_rows(self):
        call = self.open('chat')
        self.assertEqual(call('/room/lobby/post', {'author': 'bob', 'text': 'three'}), (200, 3))
        _, lines = call('/room/lobby/history')
        self.assertEqual([line['text'] for line in lines], ['three', 'two', 'one'])

    def test_a_task_gets_its_further_attempts(self):
        call = self.open('signup')
        self.assertEqual(call('/user/ann/view'), (200, 'sent'))
        self.await_answer(call, '/user/bob/view', 'failed')

    def test_a_timer_fires(self):
        self.await_answer(self.open('subscriptions_host'), '/account/ann/view', 50)

    def test_open_runs_go_on_and_are_undone(self):
        call = self.open('booking_host')
        self.assertEqual(call('/booking/done/result'), (200, '40 tickets'))
        self.assertEqual(call('/booking/kept/result')[0], 202)
        self.assertEqual(call('/booking/kept/confirm'), (200, {}))
        self.assertEqual(call('/booking/kept/result', Prefer='wait=100'), (200, '35 tickets'))
        self.assertEqual(call('/booking/dropped/cancel'), (200, {}))
        self.assertEqual(call('/booking/dropped/result', Prefer='wait=100')[0], 410)
        for seats, wait, status in (26, 100, 422), (25, 2, 202):
            run = f'/booking/{seats}/run', {'title': 'opera', 'seats': seats}
            self.assertEqual(call(*run, Prefer=f'wait={wait}')[0], status)


if __name__ == '__main__':
    unittest.main()
