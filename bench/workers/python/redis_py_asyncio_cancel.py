# redis-py's asyncio Lock in a service whose calls may be cancelled. If a release is cancelled, it releases again.
import asyncio
import os

from redis.asyncio import Redis
from redis.exceptions import RedisError

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000
running = None


async def when_allowed(inbox, words, operation):
    global running
    print(words, flush=True)
    line = await inbox.get()
    running = asyncio.ensure_future(operation())
    if "cancel" in line:
        running.cancel()
    await running


async def ask(inbox, lock):
    while True:
        try:
            await when_allowed(inbox, f"try {key} cancellable", lock.acquire)
        except (RedisError, asyncio.CancelledError) as error:
            print(f"refused {key} {error!r}", flush=True)
            continue
        try:
            try:
                await when_allowed(inbox, f"enter {key}", lock.release)
            except asyncio.CancelledError:
                await when_allowed(inbox, f"unreleased {key}", lock.release)
        except (RedisError, asyncio.CancelledError) as error:
            print(f"release failed: {error!r}", flush=True)


async def main():
    inbox = asyncio.Queue()
    task = asyncio.create_task(ask(inbox, Redis.from_url(os.environ["REDIS_URL"]).lock(key, timeout=lease)))
    while True:
        line = await asyncio.to_thread(input)
        if line == "cancel":
            running.cancel()
        else:
            inbox.put_nowait(line)


asyncio.run(main())
