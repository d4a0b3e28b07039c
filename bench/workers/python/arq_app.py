"""An arq worker with a unique cron job, which is due every five seconds."""
import os
from urllib.parse import urlparse

from arq import Worker, cron
from arq.connections import RedisSettings
from work_address import work_async


async def digest(_context):
    await work_async("digest")


url = urlparse(os.environ["REDIS_URL"])
Worker(cron_jobs=[cron(digest, second=set(range(0, 60, 5)))], redis_settings=RedisSettings(url.hostname, url.port)).run()
