"""Finds, retries and erases the runs of reports.cc: over HTTP, with ctl and from C++."""

import concurrent.futures
import json
import subprocess
import unittest
import urllib.parse

from testing.api import hosts
from testing.process import nodes, programs

REPORTS = 'testing/api/reports'
DOWN = "the step 'query' has failed: it is down"


class RunsTest(unittest.TestCase):

    def start(self, count):
        self.hosts = hosts.start(self, '', count, program=REPORTS)
        return self.hosts[0]

    def ctl(self, *words, typed=''):
        done = subprocess.run(['tools/ctl/ctl', f'--node=127.0.0.1:{self.hosts[-1].raft_port}',
                               '--timeout=60s', *words], input=typed, text=True,
                              capture_output=True, check=False)
        return done.returncode, done.stdout + done.stderr

    def fail_runs(self, keys):
        def run(key):
            return self.hosts[0].call(f'/report/{key}/run', {'pages': 0}, Prefer='wait=100')
        with concurrent.futures.ThreadPoolExecutor(32) as pool:
            for status, body in pool.map(run, keys):
                self.assertEqual((status, body['error']), (422, DOWN))

    def listed(self, **query):
        runs = []
        while True:
            status, page = self.hosts[-1].call(
                f'/report/list_runs?{urllib.parse.urlencode(query)}', None, 'GET')
            self.assertEqual(status, 200, page)
            runs += page['runs']
            if page['next'] is None:
                return runs
            query['after'] = page['next']

    def keys(self, **query):
        return [run['key'] for run in self.listed(**query)]

    def test_a_failed_run_is_found_retried_and_erased_through_the_loss_of_a_host(self):
        host = self.start(3)
        self.fail_runs(f'bob-{i}' for i in range(300))
        self.fail_runs(['ann-1'])
        self.assertEqual(host.call('/report/ann-2/run', {'pages': 1}, Prefer='wait=1')[0], 202)
        self.hosts[1].kill()
        nodes.await_until('all leaders',
                          lambda: host.call('/report/list_runs', None, 'GET')[0] == 200, 120)
        runs = self.listed(limit=7)
        self.assertEqual(len({run['key'] for run in runs}), 302)
        self.assertEqual([run['key'] for run in runs[:2]], ['ann-2', 'ann-1'])
        failed, = self.listed(phase='failed', prefix='ann-')
        self.assertEqual((failed['key'], failed['error']), ('ann-1', DOWN))
        self.assertEqual(self.keys(**{'from': failed['started']}), ['ann-2', 'ann-1'])
        self.assertEqual(len(self.keys(before=failed['started'])), 300)

        host.call('/database/main/mend')
        self.assertEqual(host.call('/report/ann-1/retry'), (200, {}))
        self.assertEqual(host.call('/report/ann-1/result', None, 'GET', Prefer='wait=100'),
                         (200, ''))
        self.assertEqual(host.call('/report/ann-1/retry')[0], 409)
        self.assertEqual(host.call('/report/ann-2/erase')[0], 409)
        self.assertEqual(host.call('/report/ann-1/erase'), (200, {}))
        self.assertEqual(self.keys(prefix='ann-'), ['ann-2'])
        for wrong in 'phase=lost', 'limit=0', 'after=x', 'from=yesterday', 'key=a':
            self.assertEqual(host.call(f'/report/list_runs?{wrong}', None, 'GET')[0], 400, wrong)

    def test_ctl_counts_and_asks_before_it_changes_what_a_filter_matches(self):
        host = self.start(1)
        self.fail_runs([f'ann-{i}' for i in range(40)] + ['bob%1B[31m'])
        host.call('/report/ann-open/run', {'pages': 1}, Prefer='respond-async')
        code, text = self.ctl('runs', 'report', 'prefix=bob')
        self.assertRegex(text, rf"^\d{{4}}-\S+Z failed 'bob\\x1b\[31m': {DOWN}\n$")
        code, text = self.ctl('--json', 'runs', 'report', 'limit=1')
        self.assertEqual((code, json.loads(text)['runs']), (0, self.listed()[:1]))

        host.call('/database/main/mend')
        code, text = self.ctl('retry-runs', 'report', 'prefix=ann-', typed='y\n')
        self.assertEqual((code, len(self.keys(phase='failed'))), (1, 41))
        self.assertIn('found 40 of report to retry', text)
        self.assertEqual(self.ctl('retry-runs', 'report', 'prefix=ann-', typed='40\n')[0], 0)
        nodes.await_until('their ends', lambda: len(self.keys(phase='finished')) == 40, 120)
        self.assertEqual(host.call('/database/main/count', None, 'GET'), (200, 40))

        self.assertEqual(self.ctl('erase-runs', 'report', 'key=ann-1'), (0, 'erased: 1\n'))
        self.assertEqual(self.ctl('erase-runs', 'report', 'key=ann-open')[0], 1)
        self.assertEqual(self.ctl('erase-runs', 'database', 'key=main')[0], 1)
        self.assertEqual(self.ctl('--yes', 'erase-runs', 'report', 'prefix=ann-')[0], 0)
        self.assertEqual(self.ctl('--yes', 'cancel-runs', 'report')[0], 0)
        self.assertEqual([run['phase'] for run in self.listed()], ['cancelled', 'failed'])
        for wrong in 'failed', 'phase=open', 'limit=5', 'prefx=a', 'from=20300101':
            self.assertEqual(self.ctl('--yes', 'retry-runs', 'report', wrong)[0], 2, wrong)

        host.call('/database/other/mend')
        self.assertEqual(self.ctl('entities', 'erase', 'database', 'ma', typed='1\n')[0], 0)
        self.assertEqual(self.ctl('entities', 'list', 'database')[1].count('\n'), 1)
        self.assertEqual(host.call('/database/main/count', None, 'GET'), (200, 0))

    def test_one_request_starts_a_run_with_a_message_and_a_stream_follows_its_progress(self):
        host = self.start(1)
        first = {'input': {'pages': 3}, 'message': {'page': 'a'}}
        self.assertEqual(host.call('/report/r/run_and_add', first), (200, {}))
        stream = host.connect()
        self.addCleanup(stream.close)
        stream.request('GET', '/report/r/progress', headers={'Accept': 'text/event-stream'})
        events = (line for line in stream.getresponse() if line.startswith(b'data:'))
        self.assertEqual(next(events), b'data: 1\n')
        self.assertEqual(host.call('/report/r/run_and_add', first), (200, {}))
        self.assertEqual(next(events), b'data: 2\n')
        self.assertEqual(host.call('/report/other/progress', None, 'GET')[0], 404)

    def test_a_client_lists_retries_and_starts_with_a_message(self):
        host = self.start(1)
        self.fail_runs(['a'])
        host.call('/database/main/mend')
        client = programs.Program(self, REPORTS, f'127.0.0.1:{host.raft_port}').start()
        self.assertEqual((client.end(), client.lines), (0, [f'a: {DOWN}', '1']))
        self.assertEqual(host.call('/report/a/result', None, 'GET', Prefer='wait=100'), (200, ''))

    def test_an_entity_expires_at_an_idle_cluster(self):
        host = self.start(3)
        self.assertEqual(host.call('/visit/v/click'), (200, 1))
        nodes.await_until('its end',
                          lambda: host.call('/visit/v/count', None, 'GET') == (200, 0), 120)


if __name__ == '__main__':
    unittest.main()
