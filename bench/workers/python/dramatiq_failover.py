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
    case "address-keepalives":
        import socket

        tcp = dict(KEEPIDLE=4, KEEPINTVL=2, KEEPCNT=3, USER_TIMEOUT=10_000)
        client = redis.Redis.from_url(
            url,
            socket_connect_timeout=5,
            socket_keepalive=True,
            socket_keepalive_options={
                getattr(socket, f"TCP_{name}"): value
                for name, value in tcp.items()
                if hasattr(socket, f"TCP_{name}")
            },
        )
        broker = RedisBroker(client=client)

ship = dramatiq.actor(work, broker=broker)
if "worker" in sys.argv[2:]:
    dramatiq.Worker(broker, worker_threads=1).start()
    signal.pause()
else:
    serve(lambda: ship.send(uuid.uuid4().hex))
