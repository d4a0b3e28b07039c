"""An arq worker whose exports time out after five seconds. `backups` registers a second function."""
import asyncio
import os
import sys

from arq import Worker, func
from arq.connections import RedisSettings
from work_address import supply, work_async


async def export(_context, name):
    await work_async(name)


async def backup(_context):
    await work_async("backup")


async def start_producer(context):
    context["producer"] = asyncio.create_task(supply(lambda name: context["redis"].enqueue_job("export", name)))


functions = [func(export, timeout=5)]
if "backups" in sys.argv:
    functions.append(func(backup, timeout=3600))
settings = RedisSettings.from_dsn(os.environ["REDIS_URL"])
Worker(functions, redis_settings=settings, on_startup=start_producer, job_timeout=5).run()
