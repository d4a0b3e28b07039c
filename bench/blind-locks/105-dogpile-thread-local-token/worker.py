"""A cache region of dogpile.cache that refreshes a stale value in a background thread."""

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from dogpile.cache import make_region

key = os.environ["LOCK_KEY"]
pool = ThreadPoolExecutor(max_workers=1)
refreshes = []
entered = False


def create():
    """dogpile.cache lets only the holder of the key's mutex run this."""
    global entered
    entered = True
    print(f"enter {key}", flush=True)
    input()
    return "value"


def refresh_in_background(cache, name, creator, mutex):
    def refresh():
        try:
            cache.set(name, creator())
        finally:
            mutex.release()

    refreshes.append(pool.submit(refresh))


region = make_region(async_creation_runner=refresh_in_background).configure(
    "dogpile.cache.redis",
    expiration_time=0.001,  # the value is always stale
    arguments={
        "url": os.environ["REDIS_URL"],
        "distributed_lock": True,
        "lock_timeout": int(os.environ["LOCK_TTL_MS"]) / 1000,
        "thread_local_lock": False,  # the fix; 0.9.0 does not know this setting
    },
)

while True:
    print(f"try {key}", flush=True)
    input()
    entered = False
    try:
        region.get_or_create(key, create)
        if refreshes:
            refreshes.pop().result()
    except Exception as error:
        print(repr(error), file=sys.stderr)
    if not entered:
        time.sleep(0.05)
        print(f"refused {key}", flush=True)
