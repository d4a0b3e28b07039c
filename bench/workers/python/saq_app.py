"""A saq worker whose jobs time out, and have retries."""
import asyncio
import os

from saq import Queue, Worker
from work_address import supply, work_async


async def export(_context, *, name):
    await work_async(name)


async def main():
    queue = Queue.from_url(os.environ["REDIS_URL"])
    producer = asyncio.create_task(supply(lambda name: queue.enqueue("export", name=name, timeout=5, retries=5)))
    await Worker(queue, [export], timers={"sweep": 2}).start()
    producer.cancel()


asyncio.run(main())
