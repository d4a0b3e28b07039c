# redis-py's asyncio Lock, as one object that the tasks of a process share, like an asyncio.Lock.
import asyncio
import os

from redis.asyncio import Redis
from redis.exceptions import RedisError

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000
inboxes = {}


async def say(words, asker):
    print(f"{words} as={asker}", flush=True)
    await inboxes[asker].get()


async def ask(lock, asker):
    while True:
        await say(f"try {key}", asker)
        try:
            async with lock:
                await say(f"enter {key}", asker)
        except RedisError as error:
            print(f"task {asker} failed: {error!r}", flush=True)


async def main():
    lock = Redis.from_url(os.environ["REDIS_URL"]).lock(key, timeout=lease)
    inboxes.update({asker: asyncio.Queue() for asker in "12"})
    tasks = [asyncio.create_task(ask(lock, asker)) for asker in inboxes]
    while True:
        _, asker = (await asyncio.to_thread(input)).split()
        inboxes[asker].put_nowait(None)


asyncio.run(main())
