"""Two asyncio tasks that share one lock object of aredis."""

import asyncio
import os
import sys

from aredis import StrictRedis

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000


async def task(number, lock, inbox):
    while True:
        print(f"try {key} as={number}", flush=True)
        await inbox.get()
        try:
            await lock.acquire(blocking=True)
        except Exception as error:
            print(repr(error), file=sys.stderr)
            print(f"refused {key} as={number}", flush=True)
            continue
        print(f"enter {key} as={number}", flush=True)
        await inbox.get()
        try:
            await lock.release()
        except Exception as error:
            print(repr(error), file=sys.stderr)


async def main():
    lock = StrictRedis.from_url(os.environ["REDIS_URL"]).lock(key, timeout=lease)
    inboxes = {"1": asyncio.Queue(), "2": asyncio.Queue()}
    tasks = [asyncio.create_task(task(number, lock, inbox)) for number, inbox in inboxes.items()]
    while tasks:
        line = await asyncio.get_running_loop().run_in_executor(None, input)
        verb, number = line.split()[:2]  # "go 2" or "leave 2"
        inboxes[number].put_nowait(verb)


asyncio.run(main())
