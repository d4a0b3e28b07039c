"""A Taskiq worker on a Redis stream. `reclaim` shortens the wait for unacknowledged messages, where that option exists."""
import asyncio
import os
import sys

from taskiq.api import run_receiver_task
from taskiq_redis import RedisStreamBroker
from work_address import supply, work_async

broker = RedisStreamBroker(os.environ["REDIS_URL"], xread_block=1000, **({"idle_timeout": 4000} if "reclaim" in sys.argv else {}))
export = broker.task(task_name="export")(work_async)


async def main():
    await broker.startup()
    await asyncio.gather(run_receiver_task(broker), supply(export.kiq))


asyncio.run(main())
