"""The class Lock of redis-py, on a client that decodes its replies."""

import os
import sys

from redis import StrictRedis
from redis.lock import Lock

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000
client = StrictRedis.from_url(os.environ["REDIS_URL"], decode_responses=True)


def tell_test(message):
    print(message, flush=True)
    input()


while True:
    tell_test(f"try {key}")
    lock = Lock(client, key, timeout=lease)
    try:
        lock.acquire()
    except Exception as error:
        print(repr(error), file=sys.stderr)
        print(f"refused {key}", flush=True)
        continue
    tell_test(f"enter {key}")
    try:
        lock.release()
    except Exception as error:
        print(repr(error), file=sys.stderr)
