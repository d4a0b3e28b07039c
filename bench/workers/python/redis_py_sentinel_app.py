"""A recurring job under the lock of redis-py's asyncio client, which follows Sentinel.

It retries a connection for ever. With `impatient`, it does not retry.
"""
import asyncio
import os
import sys

from redis.asyncio.retry import Retry
from redis.asyncio.sentinel import Sentinel
from redis.backoff import ConstantBackoff
from work_address import work


async def main():
    addresses = [address.split(":") for address in os.environ["REDIS_SENTINELS"].split(",")]
    client = Sentinel([(host, int(port)) for host, port in addresses], socket_timeout=1).master_for(
        os.environ["REDIS_SENTINEL_NAME"], retry=Retry(ConstantBackoff(0.5), 0 if "impatient" in sys.argv else -1)
    )
    while True:
        try:
            async with client.lock("report", timeout=6):
                await asyncio.to_thread(work, "report")
        except Exception as error:
            print(repr(error), flush=True)
        await asyncio.sleep(0.3)


asyncio.run(main())
