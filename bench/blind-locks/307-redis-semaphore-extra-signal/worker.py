"""redis-semaphore as in the report: it does not block, stale tokens are taken back, and `signal` releases."""

import os
import sys
import time

from redis import Redis, RedisError
from redis_semaphore import NotAvailable, Semaphore

key = os.environ["LOCK_KEY"]
semaphore = Semaphore(
    Redis.from_url(os.environ["REDIS_URL"]),
    count=int(os.environ["LOCK_PERMITS"]),
    namespace=key,
    blocking=False,
    stale_client_timeout=int(os.environ["LOCK_TTL_MS"]) / 1000,
)


def tell_test(message):
    print(message, flush=True)
    input()


def acquire():
    while True:
        try:
            return semaphore.acquire()
        except NotAvailable:
            time.sleep(0.05)


while True:
    tell_test(f"try {key}")
    try:
        token = acquire()
    except RedisError as error:
        print(repr(error), file=sys.stderr)
        print(f"refused {key}", flush=True)
        continue
    tell_test(f"enter {key}")
    try:
        semaphore.signal(token)
    except RedisError as error:
        print(repr(error), file=sys.stderr)
