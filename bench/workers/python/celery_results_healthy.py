"""A project that has pasted our lines for Celery's results, for the checks on a healthy server.

The lines act only where a task runs, so the service runs its tasks itself. Each order is a command
on the connections of the result backend.
"""
import os
import sys

from celery import Celery
from healthy_service import discarded, serve_operations

app = Celery("orders", backend=os.environ["REDIS_URL"])
app.conf.redis_socket_keepalive = True

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        # paste


@app.task(bind=True)
def store(task):
    task.backend.client.incr("orders")


@app.task(bind=True)
def options(task):
    pool = task.backend.client.connection_pool
    return discarded({"socket_keepalive": True}, pool.connection_kwargs)


serve_operations(
    orders=lambda: store.apply(throw=True), options=lambda: options.apply(throw=True).result
)
