"""redis-py's Lock, with a client at each node."""

import concurrent.futures
import unittest

import redis

from testing.applications.python import common

CLIENTS = [redis.Redis.from_url(url) for url in common.urls(0)]


class LockTest(unittest.TestCase):

    def test_no_update_is_lost_under_the_lock(self):
        def count(client):
            for _ in range(5):
                with client.lock('counting', timeout=60, blocking_timeout=common.PATIENCE):
                    client.set('count', int(client.get('count') or 0) + 1)
        with concurrent.futures.ThreadPoolExecutor(6) as threads:
            list(threads.map(count, CLIENTS * 2))
        self.assertEqual([client.get('count') for client in CLIENTS], [b'30'] * 3)

    def test_only_the_owner_extends_and_releases(self):
        owner, other, third = (client.lock('owned', timeout=100) for client in CLIENTS)
        self.assertTrue(owner.acquire())
        self.assertFalse(other.acquire(blocking=False))
        self.assertEqual((owner.owned(), other.owned(), third.locked()), (True, False, True))
        owner.extend(1000)
        self.assertGreater(CLIENTS[1].ttl('owned'), 1000)
        owner.reacquire()
        self.assertIn(CLIENTS[2].ttl('owned'), range(1, 101))
        owner.release()
        self.assertTrue(other.acquire(blocking=False))

    def test_an_expired_lock_passes_on(self):
        late = CLIENTS[0].lock('expiring', timeout=0.2)
        self.assertTrue(late.acquire())
        heir = CLIENTS[1].lock('expiring', timeout=100)
        self.assertTrue(heir.acquire(blocking_timeout=common.PATIENCE))
        self.assertRaises(redis.exceptions.LockNotOwnedError, late.extend, 100)
        self.assertRaises(redis.exceptions.LockNotOwnedError, late.release)
        self.assertTrue(heir.owned())
