"""A recurring job under the lock of coredis."""
import asyncio
import os

from coredis import Redis
from work_address import work_async


async def main():
    async with Redis.from_url(os.environ["REDIS_URL"]) as client:
        while True:
            try:
                async with client.lock("report", timeout=4):
                    await work_async("report")
            except Exception as error:
                print(repr(error), flush=True)
            await asyncio.sleep(0.3)


asyncio.run(main())
