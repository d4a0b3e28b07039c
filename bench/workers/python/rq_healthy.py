"""A project that has pasted our lines for RQ, for the checks on a healthy server."""
import os
import sys
import uuid

import redis
from healthy_service import serve_operations
from rq import Queue, Worker
from work_address import work

url = os.environ["REDIS_URL"]
worker_options = {}

match sys.argv[1]:
    case "address-defaults":
        connection = redis.Redis.from_url(url)
    case "address-settings":
        # paste
    case "address-keepalives":
        # paste

queue = Queue("orders", connection=connection)
if "worker" in sys.argv[2:]:
    Worker([queue], connection=connection, **worker_options).work(logging_level="WARNING")
else:
    serve_operations(orders=lambda: queue.enqueue(work, uuid.uuid4().hex))
