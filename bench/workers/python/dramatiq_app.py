"""A Dramatiq worker. `reclaim` shortens the wait for a dead worker's messages, where those options exist."""
import os
import sys
import time
import uuid

import dramatiq
from dramatiq.brokers.redis import RedisBroker
from dramatiq.middleware import Retries
from work_address import work

options = {"heartbeat_timeout": 4000, "maintenance_chance": 1_000_000} if "reclaim" in sys.argv else {}
broker = RedisBroker(url=os.environ["REDIS_URL"], middleware=[Retries(min_backoff=1000, max_backoff=2000)], **options)
export = dramatiq.actor(work, broker=broker)
dramatiq.Worker(broker, worker_threads=2).start()
while True:
    try:
        export.send(uuid.uuid4().hex)
    except Exception as error:
        print(error, flush=True)
    time.sleep(1)
