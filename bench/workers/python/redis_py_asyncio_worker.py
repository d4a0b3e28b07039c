"""redis-py's asyncio Lock. `renewing` adds a task that calls reacquire(), and a timeout."""
import asyncio

import redis.asyncio.sentinel
from protocol import KEY, LEASE, VARIANTS, lost, serve_async, work_async
from redis_client import connect

client = connect(redis.asyncio, **({"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}))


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
