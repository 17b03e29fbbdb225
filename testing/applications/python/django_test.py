"""django-redis as Django's cache and session store, with a cache at each node."""

import unittest

import django
from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import caches

from testing.applications.python import common

URLS = dict(zip(['default', 'second', 'third', 'other'], [*common.urls(1), common.urls(2)[0]]))
settings.configure(SECRET_KEY='test', CACHES={
    name: {'BACKEND': 'django_redis.cache.RedisCache', 'LOCATION': url}
    for name, url in URLS.items()})
django.setup()
first, second, third, other_database = (caches[name] for name in URLS)


class DjangoTest(unittest.TestCase):

    def test_values(self):
        first.set('user', {'name': 'Ada'})
        self.assertFalse(second.add('user', 'another'))
        self.assertEqual(third.get('user'), {'name': 'Ada'})
        second.set_many({'a': 1, 'b': [2]})
        self.assertEqual(first.get_many(['a', 'b', 'c']), {'a': 1, 'b': [2]})

    def test_counters(self):
        first.set('hits', 1)
        self.assertEqual((second.incr('hits', 10), third.decr('hits')), (11, 10))
        self.assertRaises(ValueError, first.incr, 'absent')

    def test_expiry(self):
        first.set('page', 'text', timeout=1000)
        self.assertIn(second.ttl('page'), range(900, 1001))
        second.persist('page')
        self.assertIsNone(third.ttl('page'))
        third.touch('page', 0.2)
        common.until('it expires', lambda: first.get('page') is None)

    def test_patterns(self):
        values = {f'item:{n}': n for n in range(100)}
        first.set_many({'kept': 1, **values})
        self.assertEqual(set(second.iter_keys('item:*')), set(values))
        self.assertEqual(third.delete_pattern('item:*'), 100)
        self.assertEqual((first.keys('item:*'), first.get('kept')), ([], 1))

    def test_clear_spares_another_database(self):
        first.set('key', 1)
        other_database.set('key', 2)
        self.assertEqual(third.get('key'), 1)
        second.clear()
        self.assertEqual((third.get('key'), other_database.get('key')), (None, 2))

    def test_lock(self):
        with first.lock('lock'):
            self.assertFalse(second.lock('lock').acquire(blocking=False))
        self.assertTrue(third.lock('lock').acquire(blocking=False))

    def test_sessions(self):
        session = SessionStore()
        session['user'] = 'Ada'
        session.save()
        key = session.session_key
        self.assertEqual(SessionStore(key)['user'], 'Ada')
        self.assertEqual(second.get(session.cache_key), {'user': 'Ada'})
        session.flush()
        self.assertNotIn('user', SessionStore(key))
