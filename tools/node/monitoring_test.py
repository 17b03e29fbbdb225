"""What threatens a node from outside shows in its log, its probes and its metrics."""

import http.client
import os
import re
import subprocess
import time
import unittest

from testing.process import certificates, nodes, pages


class MonitoringTest(unittest.TestCase):

    def setUp(self):
        self.node = nodes.one_node(self)
        self.port = pages.serve(self.node)

    def metric(self, name):
        return int(re.search(f'\n{re.escape(name)} (.*)', pages.get(self.port, '/metrics')[1])[1])

    def await_readyz(self, text, port=None):
        def says():
            try:
                return text in pages.get(port or self.port, '/readyz')[1]
            except ConnectionError:
                return False
        nodes.await_until(f'/readyz says {text}', says, seconds=60)

    def test_a_node_serves_and_exits_while_nobody_reads_its_log(self):
        pipe = f'{self.node.directory}/pipe'
        os.mkfifo(pipe)
        self.addCleanup(os.close, os.open(pipe, os.O_RDONLY | os.O_NONBLOCK))
        self.node.wrapper = ('sh', '-c', 'exec "$@" 2>"$0"', pipe)
        self.node.flags += ['--log_level=trace', '--sync=never']
        self.node.launch()
        self.await_readyz('ok')
        client = self.node.connect()
        self.addCleanup(client.close)

        def drops_lines():
            for _ in range(500):
                self.assertEqual(client.call('SET', 'k', 'v'), 'OK')
            return self.metric('troupe_stderr_dropped_lines_total')
        nodes.await_until('lines are dropped', drops_lines, seconds=300)
        self.assertEqual(self.node.stop()[0], 0)

    def test_a_learner_is_not_ready_without_its_leader(self):
        learner = nodes.joining(self, 2, nodes.allow_joins(self.node.start()), '--voter=off')
        port = pages.serve(learner)
        learner.start()
        self.await_readyz('ok', port)
        self.node.kill()
        self.await_readyz('leader', port)

    def test_only_probes_and_metrics_answer_under_any_name(self):
        self.node.start()
        self.await_readyz('ok')
        for path, code in {'/healthz': 200, '/readyz': 200, '/metrics': 200, '/status': 421,
                           '/cluster': 421}.items():
            connection = http.client.HTTPConnection('127.0.0.1', self.port, timeout=60)
            self.addCleanup(connection.close)
            connection.request('GET', path, headers={'Host': 'troupe.default.svc'})
            self.assertEqual(connection.getresponse().status, code, path)

    def test_log_and_metric_follow_the_certificate_in_use(self):
        def valid_for(days):
            directory = nodes.make_dir()
            subprocess.run(f'openssl req -x509 -newkey ed25519 -noenc -days {days} -subj /CN=n '
                           '-keyout node.key -out node.crt'.split(),
                           cwd=directory, check=True, capture_output=True)
            return directory

        def days_left():
            at = self.metric('troupe_certificate_expiry_timestamp_seconds{flag="client_tls_cert"}')
            return round((at - time.time()) / 86400)

        in_use = valid_for(365)
        self.node.flags += certificates.flags(in_use, prefix='client_tls')[:2]
        self.node.start()
        self.assertEqual(days_left(), 365)
        self.assertNotIn('expires', self.node.log())
        certificates.replace(in_use, valid_for(3), 'node.crt', 'node.key')
        self.node.await_said('--client_tls_cert: a certificate expires at')
        self.assertEqual(days_left(), 3)
        self.node.stop()
        self.node.start().await_said('--client_tls_cert: a certificate expires at')


if __name__ == '__main__':
    unittest.main()
