"""What Prometheus gets of a cluster, and the alerts that come with it. Prometheus' own tool checks
both."""

import re
import subprocess
import unittest

from testing.process import load, nodes, pages

RULES = 'tools/http/alerts.yml'


def promtool(*words, text=''):
    """Returns what promtool says about the text; empty if it finds no fault."""
    run = subprocess.run(['promtool', *words], input=text, text=True, capture_output=True,
                         check=False)
    return run.stderr + ('' if run.returncode == 0 else run.stdout)


def samples(text):
    """Returns the values by name and labels, as the text has them."""
    lines = (line.rsplit(' ', 1) for line in text.splitlines() if not line.startswith('#'))
    return {name: float(value) for name, value in lines}


class MetricsTest(unittest.TestCase):

    def setUp(self):
        self.ports = pages.three_nodes(self)
        self.cluster = list(self.ports)
        for node in self.cluster:
            node.start()

    def metrics(self, node):
        code, text = pages.get(self.ports[node], '/metrics')
        self.assertEqual(code, 200)
        return text

    def test_a_cluster_under_load(self):
        running = load.Load('metrics', self.cluster)
        leader = nodes.await_leader(self.cluster)
        for _ in range(10):
            leader.call('GET', 'no-such-key')

        def counted():
            return samples(self.metrics(leader)).get('troupe_commands_total{command="get"}') == 10
        nodes.await_until('the reads are counted', counted)
        running.finish()

        text = self.metrics(leader)
        self.assertEqual(promtool('check', 'metrics', text=text), '')
        now = samples(text)
        for stage in ('appended', 'durable', 'committed', 'applied'):
            self.assertGreater(now[f'troupe_write_seconds_count{{stage="{stage}"}}'], 0)
        self.assertGreater(now['troupe_log_sync_seconds_count'], 0)
        self.assertEqual(now['troupe_ready'], 1)
        self.assertEqual(now['troupe_role{role="leader"}'], 1)
        self.assertEqual(sum('troupe_follower_lag_entries' in name for name in now), 2)

        with open(RULES, encoding='ascii') as file:
            used = set(re.findall(r'troupe_\w+', ' '.join(re.findall(r'expr: (.*)', file.read()))))
        only_with_tls = {'troupe_certificate_expiry_timestamp_seconds'}
        only_at_hosts = {name for name in used if re.match('troupe_(groups|host|moves|plan)', name)}
        self.assertEqual(used - {re.sub('{.*', '', name) for name in now},
                         only_with_tls | only_at_hosts)

    def test_commands_count_one_by_one_in_pipelines_and_transactions(self):
        nodes.await_leader(self.cluster)
        self.cluster[0].call('SET', 'a', 0)
        connection = self.cluster[0].connect()
        self.addCleanup(connection.close)
        commands = [('INCR', 'a'), ('GET', 'a')] * 50
        commands += [('MULTI',), ('SET', 'b', 1), ('SET', 'c', 1), ('GET', 'b'), ('EXEC',)]
        self.assertEqual(connection.pipeline(commands)[-1], ['OK', 'OK', '1'])

        def counted():
            now = [samples(self.metrics(node)) for node in self.cluster]
            usage = self.cluster[0].status()['usage']
            return ({(s['troupe_commands_applied_total'], s['troupe_keys']) for s in now},
                    sum(s['troupe_reads_answered_total'] for s in now),
                    usage.get('clients', 0) >= 1, usage.get('memory_bytes', 0) > 1 << 20)
        nodes.await_until('all is counted', lambda: counted() == ({(53, 3)}, 51, True, True))

    def test_the_alerts_are_as_their_own_tests_say(self):
        self.assertEqual(promtool('check', 'rules', RULES), '')
        self.assertEqual(promtool('test', 'rules', 'tools/http/alerts_test.yml'), '')


if __name__ == '__main__':
    unittest.main()
