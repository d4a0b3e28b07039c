"""The asyncio RedisLock of redis-lock-py, which waits up to five seconds."""

import asyncio
import math
import os
import sys

from redis import RedisError
from redis.asyncio import Redis
from redis_lock.asyncio import RedisLock
from redis_lock.exceptions import LockNotOwnedError

key = os.environ["LOCK_KEY"]
lease = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)


async def tell_test(message):
    print(message, flush=True)
    await asyncio.to_thread(input)


async def main():
    redis = Redis.from_url(os.environ["REDIS_URL"])
    while True:
        await tell_test(f"try {key}")
        lock = RedisLock(client=redis, name=key, blocking_timeout=5, expire_timeout=lease)
        try:
            acquired = await lock.acquire()
        except RedisError as error:
            print(repr(error), file=sys.stderr)
            acquired = False
        if not acquired:
            print(f"refused {key}", flush=True)
            continue
        await tell_test(f"enter {key}")
        try:
            await lock.release()
        except (RedisError, LockNotOwnedError) as error:
            print(repr(error), file=sys.stderr)


asyncio.run(main())
