# Use this file in place of worker.py if your lock is for asyncio. Two tasks share its client, and their calls may be cancelled.
import asyncio
import os

from redis.asyncio import Redis
from redis.exceptions import RedisError

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"]) / 1000


async def ask(asker, lock):
    while True:
        try:
            await asker.call(f"try {key} cancellable", lock.acquire)
        except (RedisError, asyncio.CancelledError) as error:
            print(f"refused {key} as={asker.number} {error!r}", flush=True)
            continue
        try:
            try:
                await asker.call(f"enter {key}", lock.release)  # it releases when its critical section is over
            except asyncio.CancelledError:
                await asker.call(f"unreleased {key}", lock.release)
        except (RedisError, asyncio.CancelledError) as error:
            print(f"the release failed: {error!r}", flush=True)


async def main():
    redis = Redis.from_url(os.environ["REDIS_URL"])
    askers = {number: Asker(number) for number in ("1", "2")}
    await asyncio.gather(listen(askers), *(ask(asker, redis.lock(key, timeout=lease)) for asker in askers.values()))


# The rest talks to redlock-chaos, and needs no change.


class Asker:
    def __init__(self, number):
        self.number, self.lines, self.task = number, asyncio.Queue(), None

    async def call(self, words, operation):
        """Prints the words, waits for a line, and runs the operation as a task that can be cancelled."""
        print(f"{words} as={self.number}", flush=True)
        line = await self.lines.get()
        self.task = asyncio.ensure_future(operation())
        if "cancel" in line:
            self.task.cancel()
        await self.task


async def listen(askers):
    while True:
        line = await asyncio.to_thread(input)  # such as "go 2", "leave 2" or "cancel 2"
        word, number = line.split()[:2]
        if word == "cancel":
            askers[number].task.cancel()
        else:
            askers[number].lines.put_nowait(line)


asyncio.run(main())
