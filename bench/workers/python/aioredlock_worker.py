"""aioredlock on one Redis."""
import asyncio
import os

from aioredlock import Aioredlock
from protocol import KEY, LEASE, serve_async, work_async

manager = Aioredlock([os.environ["REDIS_URL"]], lock_timeout=LEASE)


async def turn():
    async with await manager.lock(KEY):
        await work_async()


asyncio.get_event_loop().run_until_complete(serve_async(turn))
