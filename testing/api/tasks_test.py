"""Backlogs of tasks through rollouts and kills, and workers that end their process."""
import collections
import contextlib
import http.client
import json
import os
import socketserver
import threading
import time
import unittest
import urllib.error
import urllib.request

from testing.api import hosts
from testing.process import ctl, nodes, sharding

TASKS = int(os.environ.get('TROUPE_TASKS', '8000'))
KEYS = [f'k{i}' for i in range(100)]
load_tests = sharding.load_tests


class Service(socketserver.ThreadingUnixStreamServer):
    """Takes lines of a task's id and of its milliseconds."""
    daemon_threads, request_queue_size = True, 128

    def __init__(self, test):
        self.name, self.done, self.is_down = os.urandom(8).hex(), [], False
        super().__init__('\0' + self.name, ServiceHandler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, request, client_address):
        """A killed host breaks its connections."""


class ServiceHandler(socketserver.StreamRequestHandler):
    def handle(self):
        for task, ms in map(bytes.split, self.rfile):
            time.sleep(int(ms) / 1000)
            if self.server.is_down:
                self.wfile.write(b'n')
            else:
                self.server.done.append(task)
                self.wfile.write(b'y')


class TasksTest(unittest.TestCase):
    def start(self, kind='function'):
        self.service, port = Service(self), nodes.free_ports(6)
        join = ','.join(f'127.0.0.1:{port + i}' for i in range(3))
        self.cluster = [
            hosts.Host(self, kind, i + 1, port + i, f'--troupe.address=127.0.0.1:{port + i}',
                       f'--troupe.http-address=127.0.0.1:{port + 3 + i}', f'--troupe.join={join}',
                       '--troupe.expect-hosts=3', program='testing/api/jobs') for i in range(3)]
        for host in self.cluster:
            host.command.remove(f'--troupe.id={host.number}')
            host.command[1:1] = [f'SERVICE={self.service.name}']
            host.start()
        for host in self.cluster:
            self.await_probe(host, 'readyz')
            self.await_probe(host, 'may-stop')

    @staticmethod
    def probe(host, name):
        with contextlib.suppress(urllib.error.URLError, ConnectionError):
            with urllib.request.urlopen(f'http://127.0.0.1:{host.raft_port + 3}/{name}'):
                return True
        return False

    def await_probe(self, host, name):
        nodes.await_until(name, lambda: self.probe(host, name), 120)

    def alive(self):
        return [host for host in self.cluster if host.process.poll() is None]

    def call(self, path, body=None):
        """Repeats the request with one key."""
        key = os.urandom(8).hex()

        def attempt():
            for host in self.alive():
                with contextlib.suppress(OSError, http.client.HTTPException):
                    status, result = host.call(path, body, Idempotency_Key=key)
                    if status == 200:
                        return [result]
            return None
        return nodes.await_until(path, attempt, 120)[0]

    def add(self, tasks, ms):
        for key in KEYS:
            self.call(f'/batch/{key}/job', {'count': tasks // len(KEYS), 'ms': ms})

    def await_done(self, tasks):
        for key in KEYS:
            nodes.await_until(f'the tasks of {key}', lambda key=key: self.call(
                f'/batch/{key}/progress') == tasks // len(KEYS), 600)

    def runs(self):
        return collections.Counter(self.service.done)

    def await_runs(self, count):
        nodes.await_until(f'{count} runs', lambda: len(self.service.done) >= count, 600)

    def roll_out(self):
        for host in self.cluster:
            self.await_probe(host, 'may-stop')
            host.process.terminate()
            self.assertEqual(host.process.wait(120), 0)
            host.end()
            self.await_probe(host.start(), 'readyz')

    def assert_stay_alive(self, count, seconds):
        """The time covers the pause after a crash, and the wait for a lost attempt."""
        nodes.await_until('a crash', lambda: len(self.alive()) <= count, 120)
        self.add(len(KEYS), 0)
        self.await_done(len(KEYS))
        end = time.monotonic() + seconds
        nodes.await_until('the time',
                          lambda: time.monotonic() > end or len(self.alive()) < count, 120)
        self.assertEqual(len(self.alive()), count)

    def restart_the_dead(self):
        for host in set(self.cluster) - set(self.alive()):
            host.end()
            host.start()

    def test_a_backlog_ends_through_an_outage_and_a_rollout_and_each_task_runs_once(self):
        self.start()
        self.add(TASKS, 20)
        self.await_runs(TASKS // 10)
        self.service.is_down = True
        nodes.await_until('failed attempts', lambda: 'the service is down' in ctl.do(
            self.cluster[0], 'tasks'), 120)
        self.roll_out()
        self.service.is_down = False
        self.await_runs(TASKS // 5)
        self.roll_out()
        self.await_done(TASKS)
        self.assertEqual(collections.Counter(self.runs().values()), {1: TASKS})

    def test_a_backlog_ends_through_an_outage_a_rollout_and_a_kill(self):
        self.start()
        self.add(TASKS, 20)
        self.await_runs(TASKS // 10)
        self.service.is_down = True
        self.roll_out()
        self.service.is_down = False
        self.await_runs(TASKS // 4)
        self.cluster[1].kill()
        self.await_done(TASKS)
        runs = self.runs()
        print('tasks by their number of runs:', collections.Counter(runs.values()))
        self.assertEqual(len(runs), TASKS)
        self.assertLess(sum(runs.values()), TASKS + 16 * 16)

    def test_a_rollout_repeats_no_task_of_an_actor(self):
        self.start('actor')
        self.add(200, 150)
        self.await_runs(10)
        self.roll_out()
        self.await_done(200)
        self.assertEqual(collections.Counter(self.runs().values()), {1: 200})

    def test_a_task_that_crashes_takes_one_host_at_a_time_and_after_two_waits_for_an_operator(self):
        self.start()
        self.call('/batch/bad/job', {'fault': 'crash'})
        self.assert_stay_alive(2, 8)
        self.restart_the_dead()
        nodes.await_until('the second crash', lambda: len(self.alive()) == 2, 120)
        self.restart_the_dead()
        nodes.await_until('the report', lambda: 'keeps crashing' in ctl.run(
            self.cluster[0].raft_port, 'health')[1], 120)
        task, = (line for line in ctl.do(self.cluster[0], 'tasks').splitlines() if 'crash' in line)
        ctl.do(self.cluster[0], 'fail-task', task.split()[0])
        self.assertEqual(len(self.alive()), 3)

    def test_only_the_tasks_that_crash_are_parked(self):
        self.start()
        self.add(200, 700)
        for key in 'bad', 'worse':
            self.call(f'/batch/{key}/job', {'fault': 'crash'})

        def only_they_are_left():
            self.restart_the_dead()
            code, out, _ = ctl.run(self.cluster[0].raft_port, 'tasks')
            return code == 0 and len(out.splitlines()) == 2
        nodes.await_until('the other tasks', only_they_are_left, 240)
        self.assertEqual(len(self.runs()), 200)

    def test_a_task_that_ends_its_process_without_a_signal_is_found_out(self):
        self.start()
        self.call('/batch/bad/job', {'fault': 'exit'})
        nodes.await_until('two exits', lambda: len(self.alive()) == 1, 120)
        dead = next(iter(set(self.cluster) - set(self.alive())))
        dead.end()
        dead.start()
        self.assert_stay_alive(2, 8)

    def test_ctl_reports_the_exact_bytes_of_a_key(self):
        self.start()
        self.service.is_down = True
        self.call('/batch/%27%F1/job')
        task, = json.loads(ctl.do(self.cluster[0], '--json', 'tasks'))['tasks']
        self.assertEqual(task['key'], {'base64': 'J/E='})
        self.assertIn(r" '\'\xf1'", ctl.do(self.cluster[0], 'tasks'))

    def test_an_exception_ends_the_actor_of_one_host_which_fails_its_probe_and_yields(self):
        self.start('actor')
        self.call('/batch/bad/job', {'fault': 'throw'})

        def healthy():
            return sum(self.probe(host, 'healthz') for host in self.cluster)
        nodes.await_until('the probe', lambda: healthy() == 2, 120)
        self.assert_stay_alive(3, 8)
        self.assertEqual(healthy(), 2)

        def restart_until_parked():
            for host in self.cluster:
                if self.probe(host, 'readyz') and not self.probe(host, 'healthz'):
                    restarted.append(host)
                    host.kill()
                    self.await_probe(host.start(), 'healthz')
            return 'keeps crashing' in ctl.run(self.cluster[0].raft_port, 'health')[1]
        restarted = []
        nodes.await_until('the report', restart_until_parked, 120)
        self.assertLessEqual(len(restarted), 2)


if __name__ == '__main__':
    unittest.main()
