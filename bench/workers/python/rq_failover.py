"""A web service that enqueues a job for each order, or with `worker` the process that does them.

bench/failover-clients publishes the lines of each case.
"""
import os
import sys
import uuid

import redis
from order_service import serve
from rq import Queue, Worker
from work_address import work

url = os.environ["REDIS_URL"]

match sys.argv[1]:
    case "address-defaults":
        connection = redis.Redis.from_url(url)
        worker_options = {}
    case "address-settings":
        connection = redis.Redis.from_url(
            url,
            socket_timeout=12,
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )
        worker_options = {"worker_ttl": 17}
    case "address-keepalives":
        import socket

        tcp = dict(KEEPIDLE=4, KEEPINTVL=2, KEEPCNT=3, USER_TIMEOUT=10_000)
        connection = redis.Redis.from_url(
            url,
            socket_connect_timeout=5,
            socket_keepalive=True,
            socket_keepalive_options={
                getattr(socket, f"TCP_{name}"): value
                for name, value in tcp.items()
                if hasattr(socket, f"TCP_{name}")
            },
        )
        worker_options = {}  # not printed

queue = Queue("orders", connection=connection)
if "worker" in sys.argv[2:]:
    Worker([queue], connection=connection, **worker_options).work(logging_level="WARNING")
else:
    serve(lambda: queue.enqueue(work, uuid.uuid4().hex))
