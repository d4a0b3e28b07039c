"""A function under the `locked` decorator of cashews."""

import asyncio
import os
import sys

from cashews import cache

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000
cache.setup(os.environ["REDIS_URL"])


async def tell_test(message):
    print(message, flush=True)
    await asyncio.to_thread(input)


@cache.locked(key=key, ttl=lease)
async def work(entered):
    entered.set()
    await tell_test(f"enter {key}")


async def main():
    while True:
        await tell_test(f"try {key}")
        entered = asyncio.Event()
        try:
            await work(entered)
        except Exception as error:
            print(repr(error), file=sys.stderr)
        if not entered.is_set():
            print(f"refused {key}", flush=True)


asyncio.run(main())
