"""A PgQueuer worker. `setup` creates its tables, and `limited` sets a concurrency limit."""
import asyncio
import os
import sys
from datetime import timedelta

import asyncpg
from pgqueuer.db import AsyncpgDriver
from pgqueuer.qm import QueueManager
from pgqueuer.queries import Queries
from work_address import supply, work_async


async def main():
    connection = await asyncpg.connect(os.environ["DATABASE_URL"])
    driver = AsyncpgDriver(connection)
    queries = Queries(driver)
    if "setup" in sys.argv:
        return await queries.install()
    connection.add_termination_listener(lambda _: os._exit(1))
    manager = QueueManager(driver)

    @manager.entrypoint("export", retry_timer=timedelta(seconds=4), concurrency_limit=1 if "limited" in sys.argv else 0)
    async def export(job):
        await work_async(job.payload.decode())

    await asyncio.gather(manager.run(dequeue_timeout=timedelta(seconds=1)), supply(lambda key: queries.enqueue("export", key.encode())))


asyncio.run(main())
