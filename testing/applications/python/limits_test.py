"""The rate limiters of `limits`, which Flask-Limiter uses: clients of all nodes share a limit."""

import concurrent.futures
import time
import unittest

import limits

from testing.applications.python import common

STORAGES = [limits.storage.storage_from_string(url) for url in common.urls(2)]


class LimitsTest(unittest.TestCase):

    def check(self, strategy):
        limiters = [strategy(storage) for storage in STORAGES]
        user, hourly = strategy.__name__, limits.parse('25/hour')
        with concurrent.futures.ThreadPoolExecutor(9) as threads:
            allowed = threads.map(lambda limiter: limiter.hit(hourly, user), limiters * 30)
            self.assertEqual(sum(allowed), 25)
        self.assertEqual(limiters[0].get_window_stats(hourly, user)[1], 0)
        self.assertTrue(limiters[1].hit(hourly, 'another', user))
        limiters[2].clear(hourly, user)
        self.assertTrue(limiters[0].hit(hourly, user))

        brief, began = limits.parse('1/second'), time.time()
        self.assertTrue(limiters[0].hit(brief, user))
        common.until('the window passes', lambda: limiters[1].hit(brief, user))
        self.assertGreater(time.time() - began, 0.9)

    def test_fixed_window(self):
        self.check(limits.strategies.FixedWindowRateLimiter)

    def test_moving_window(self):
        self.check(limits.strategies.MovingWindowRateLimiter)
