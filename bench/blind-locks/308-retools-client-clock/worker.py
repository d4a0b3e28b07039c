"""The lock of retools, with its default wait."""

import math
import os
import sys

from redis import Redis, RedisError
from retools.lock import Lock, LockTimeout

key = os.environ["LOCK_KEY"]
lease = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)
redis = Redis.from_url(os.environ["REDIS_URL"])


def tell_test(message):
    print(message, flush=True)
    input()


while True:
    tell_test(f"try {key}")
    entered = False
    try:
        with Lock(key, expires=lease, redis=redis):
            entered = True
            tell_test(f"enter {key}")
    except (LockTimeout, RedisError) as error:
        print(repr(error), file=sys.stderr)
        if not entered:
            print(f"refused {key}", flush=True)
