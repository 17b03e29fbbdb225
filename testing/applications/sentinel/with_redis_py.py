"""Increments `n` for ever with redis-py. Arguments: the ports of the Sentinels."""

import sys
import time

import redis

sentinels = redis.Sentinel([('127.0.0.1', int(port)) for port in sys.argv[1:]], socket_timeout=1)
master = sentinels.master_for('mymaster')
while True:
    try:
        master.incr('n')
    except redis.RedisError as error:
        print(repr(error), file=sys.stderr)
    time.sleep(0.05)
