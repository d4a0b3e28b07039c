"""A semaphore of redis-rate-limiters with one permit and an expiry."""

import math
import os
import sys

from limiters import SyncSemaphore
from redis import Redis

key = os.environ["LOCK_KEY"]
expiry = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)
semaphore = SyncSemaphore(
    name=key, capacity=1, expiry=expiry, max_sleep=2 * expiry, connection=Redis.from_url(os.environ["REDIS_URL"])
)


def tell_test(message):
    print(message, flush=True)
    input()


while True:
    tell_test(f"try {key}")
    entered = False
    try:
        with semaphore:
            entered = True
            tell_test(f"enter {key}")
    except Exception as error:
        print(repr(error), file=sys.stderr)
        if not entered:
            print(f"refused {key}", flush=True)
