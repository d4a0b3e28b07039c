"""The lock with which one pod of LiteLLM's proxy runs a periodic job."""

import asyncio
import math
import os
from urllib.parse import urlparse

# LiteLLM reads these settings when it is imported. The first keeps it from downloading a price list.
os.environ["LITELLM_LOCAL_MODEL_COST_MAP"] = "True"
os.environ["DEFAULT_CRON_JOB_LOCK_TTL_SECONDS"] = str(math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000))

from litellm.caching.redis_cache import RedisCache
from litellm.proxy.db.db_transaction_queue.pod_lock_manager import PodLockManager

key = os.environ["LOCK_KEY"]
server = urlparse(os.environ["REDIS_URL"])


async def tell_test(message):
    print(message, flush=True)
    await asyncio.to_thread(input)


async def main():
    manager = PodLockManager(RedisCache(host=server.hostname, port=server.port))
    while True:
        await tell_test(f"try {key}")
        if await manager.acquire_lock(cronjob_id=key):
            await tell_test(f"enter {key}")
            await manager.release_lock(cronjob_id=key)
        else:
            print(f"refused {key}", flush=True)


asyncio.run(main())
