"""redis-py with its cache on. A line with a value sets `k`; each line is answered with `k`."""

import sys
from typing import Any

import redis
from redis.cache import CacheConfig  # type: ignore

options: dict[str, Any] = {'protocol': 3, 'cache_config': CacheConfig()}
client = redis.Redis('127.0.0.1', int(sys.argv[1]), decode_responses=True, **options)
for line in sys.stdin:
    if value := line.strip():
        client.set('k', value)
    print(client.get('k'), flush=True)
