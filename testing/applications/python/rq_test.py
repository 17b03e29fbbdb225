"""RQ: jobs are enqueued at one node, and `rq worker` runs at each of the others."""

import datetime
import signal
import time
import unittest

import redis
import rq
import rq.command

from testing.applications.python import common

URLS = common.urls(1)


def square(number):
    rq.get_current_job().connection.rpush('squared', number)
    return number * number


def succeed_at(attempt):
    job = rq.get_current_job()
    if job.connection.incr(f'attempts:{job.id}') < attempt:
        raise ValueError('not yet')
    return attempt


def result_of_dependency():
    return rq.get_current_job().dependency.result


def hang():
    rq.get_current_job().connection.set('hanging', 1)
    signal.pause()


class RqTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.redis = redis.Redis.from_url(URLS[0])
        cls.queue = rq.Queue(connection=cls.redis)
        for url in URLS[1:]:
            common.start_python(cls, '-m', 'rq.cli', 'worker', '--with-scheduler', f'--url={url}')
        common.until('both workers', lambda: rq.Worker.count(queue=cls.queue) == 2)

    def result(self, job):
        common.until(f'{job} is finished', lambda: job.is_finished)
        return job.return_value()

    def test_each_job_runs_once(self):
        jobs = [self.queue.enqueue(square, n) for n in range(10)]
        self.assertEqual([self.result(job) for job in jobs], [n * n for n in range(10)])
        self.assertCountEqual(map(int, self.redis.lrange('squared', 0, -1)), range(10))

    def test_a_scheduled_job_waits(self):
        due = int(time.time()) + 1  # RQ schedules in whole seconds.
        job = self.queue.enqueue_at(
            datetime.datetime.fromtimestamp(due, datetime.timezone.utc), time.time)
        self.assertGreaterEqual(self.result(job), due)

    def test_a_job_waits_for_another_that_is_retried(self):
        first = self.queue.enqueue(succeed_at, 3, retry=rq.Retry(max=2))
        self.assertEqual(self.result(self.queue.enqueue(result_of_dependency, depends_on=first)), 3)

    def test_a_failed_job_is_kept_and_can_be_requeued(self):
        job = self.queue.enqueue(succeed_at, 2)
        common.until('it fails', lambda: job in self.queue.failed_job_registry)
        self.assertIn('not yet', job.latest_result().exc_string)
        self.queue.failed_job_registry.requeue(job.id)
        self.assertEqual(self.result(job), 2)

    def test_a_published_command_stops_a_job(self):
        job = self.queue.enqueue(hang)
        common.until('it runs', lambda: self.redis.get('hanging'))
        rq.command.send_stop_job_command(self.redis, job.id)
        common.until('it is stopped', lambda: job.is_stopped)
