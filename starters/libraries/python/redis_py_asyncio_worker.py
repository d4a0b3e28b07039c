"""Takes and releases redis-py's lock for asyncio.

With the argument `renewing`, a task renews the lock, and stops the work if that fails.
Change the calls and their options to those of your own code.
"""
import asyncio

import redis.asyncio.sentinel
from protocol import KEY, LEASE, VARIANTS, lost, serve_async, work_async
from redis_client import connect

# Without a timeout, a renewal could wait for a silent server until the lease is over.
options = {"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}
client = connect(redis.asyncio, **options)


async def renew(lock):
    try:
        while "renewing" in VARIANTS:
            await asyncio.sleep(LEASE / 3)
            await lock.reacquire()
    except redis.RedisError as error:
        lost(error)


async def turn():
    async with client.lock(KEY, timeout=LEASE) as lock:
        renewal = asyncio.create_task(renew(lock))
        await work_async()
        renewal.cancel()


asyncio.run(serve_async(turn))
