"""Celery with Redis as broker and result backend: the client and each worker have two nodes."""

import time
import unittest

import celery

from testing.applications.python import common

BROKERS, BACKENDS = common.urls(0), common.urls(1)
app = celery.Celery('tasks', broker=BROKERS[0], backend=BACKENDS[1])


@app.task
def square(number):
    app.backend.client.rpush('squared', number)
    return number * number


@app.task
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)


@app.task
def now():
    return time.time()


@app.task(bind=True, autoretry_for=[ValueError], max_retries=2, default_retry_delay=0.2)
def succeed_after(task, retries):
    if task.request.retries < retries:
        raise ValueError('not yet')
    return task.request.retries


def result(started):
    return started.get(timeout=common.PATIENCE)


class CeleryTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        for i in 1, 2:
            common.start_python(
                cls, '-m', 'celery', f'--app={__name__}', f'--broker={BROKERS[i]}',
                f'--result-backend={BACKENDS[(i + 1) % 3]}', 'worker', '--concurrency=2',
                f'--hostname=worker{i}@test')
        # A broadcast, over publish and subscribe.
        common.until('both workers answer', lambda: len(app.control.ping(limit=2)) == 2)

    def test_each_task_runs_once(self):
        self.assertEqual(result(celery.group(square.s(n) for n in range(50))()),
                         [n * n for n in range(50)])
        self.assertCountEqual(map(int, app.backend.client.lrange('squared', 0, -1)), range(50))

    def test_chain_and_chord(self):
        self.assertEqual(result((add.s(1, 2) | add.s(3) | add.s(4))()), 10)
        self.assertEqual(result(celery.chord(add.s(n, n) for n in range(10))(total.s())), 90)

    def test_countdown(self):
        due = time.time() + 1
        self.assertGreaterEqual(result(now.apply_async(countdown=1)), due)

    def test_retries(self):
        self.assertEqual(result(succeed_after.delay(2)), 2)
        self.assertRaisesRegex(ValueError, 'not yet', result, succeed_after.delay(3))

    def test_all_workers_learn_of_a_revoked_task(self):
        task = now.apply_async(countdown=3600)
        task.revoke()

        def known():
            revoked = app.control.inspect(limit=2).revoked() or {}
            return list(revoked.values()) == [[task.id]] * 2
        common.until('both know it', known)
