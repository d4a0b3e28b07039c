"""aiozk's Lock."""
import asyncio
import os

from aiozk import ZKClient
from protocol import KEY, WHOLE_SECONDS, serve_async, work_async


async def main():
    client = ZKClient(os.environ["ZOOKEEPER_CONNECT"], session_timeout=WHOLE_SECONDS)
    await client.start()

    async def turn():
        async with await client.recipes.Lock("/" + KEY).acquire():
            await work_async()

    await serve_async(turn)


asyncio.get_event_loop().run_until_complete(main())
