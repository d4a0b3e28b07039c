"""A project that has pasted our lines for Dramatiq, for the checks on a healthy server."""
import os
import signal
import sys
import uuid

import dramatiq
import redis
from dramatiq.brokers.redis import RedisBroker
from healthy_service import serve_operations
from work_address import work

url = os.environ["REDIS_URL"]

match sys.argv[1]:
    case "address-defaults":
        broker = RedisBroker(url=url)
    case "address-settings":
        # paste
    case "address-keepalives":
        # paste

ship = dramatiq.actor(work, broker=broker)
if "worker" in sys.argv[2:]:
    dramatiq.Worker(broker, worker_threads=1).start()
    signal.pause()
else:
    serve_operations(orders=lambda: ship.send(uuid.uuid4().hex))
