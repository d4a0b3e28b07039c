"""A web service that enqueues a job for each order, or with `worker` the process that does them.

bench/failover-clients publishes the lines of each case.
"""
import os
import signal
import sys
import uuid

import dramatiq
import redis
from dramatiq.brokers.redis import RedisBroker
from order_service import serve
from work_address import work

url = os.environ["REDIS_URL"]

match sys.argv[1]:
    case "address-defaults":
        broker = RedisBroker(url=url)
    case "address-settings":
        client = redis.Redis.from_url(
            url,
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )
        broker = RedisBroker(client=client)

ship = dramatiq.actor(work, broker=broker)
if "worker" in sys.argv[2:]:
    dramatiq.Worker(broker, worker_threads=1).start()
    signal.pause()
else:
    serve(lambda: ship.send(uuid.uuid4().hex))
