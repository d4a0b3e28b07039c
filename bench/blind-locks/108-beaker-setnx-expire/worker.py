"""The lock that Beaker's Redis backend takes around a session or a cache entry."""

import math
import os
import sys

from beaker.ext.redisnm import RedisSynchronizer
from redis import RedisError

key = os.environ["LOCK_KEY"]
RedisSynchronizer.LOCK_EXPIRATION = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)  # 900 s by default


def tell_test(message):
    print(message, flush=True)
    input()


while True:
    tell_test(f"try {key}")
    lock = RedisSynchronizer(key, os.environ["REDIS_URL"])
    try:
        lock.acquire_write_lock()
    except RedisError as error:
        print(repr(error), file=sys.stderr)
        print(f"refused {key}", flush=True)
        continue
    tell_test(f"enter {key}")
    try:
        lock.release_write_lock()
    except RedisError as error:
        print(repr(error), file=sys.stderr)
