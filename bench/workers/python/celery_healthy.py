"""A project that has pasted our lines for Celery, for the checks on a healthy server."""
import os
import sys
import uuid

from celery import Celery
from healthy_service import discarded, serve_operations
from order_service import addresses_in
from work_address import work

name = os.environ.get("REDIS_SENTINEL_NAME")
sentinels = ";".join(f"sentinel://{host}:{port}" for host, port in addresses_in("REDIS_SENTINELS"))
app = Celery("orders", broker=sentinels or os.environ["REDIS_URL"])
ship = app.task(work, name="ship")

transport = {"visibility_timeout": 43200, "global_keyprefix": "shop:"}
if sentinels:
    transport.update(master_name=name)
sentinel = {"client_name": "shop"} if sentinels else {}
retries = {"max_retries": 5}


def set_own_options():
    app.conf.broker_transport_options = {**transport, "sentinel_kwargs": dict(sentinel)}
    app.conf.task_publish_retry_policy = dict(retries)


match sys.argv[1]:
    case "address-defaults":
        set_own_options()
    case "address-settings":
        set_own_options()
        # paste
    case "address-django":
        CELERY_BROKER_TRANSPORT_OPTIONS = dict(transport)
        CELERY_TASK_PUBLISH_RETRY_POLICY = dict(retries)
        # paste
        app.config_from_object(dict(globals()), namespace="CELERY")
    case "sentinel-defaults":
        set_own_options()
    case "sentinel-settings":
        set_own_options()
        # paste


def discarded_options():
    in_effect = app.conf.broker_transport_options
    return discarded(
        {**transport, **sentinel, **retries},
        {**in_effect, **in_effect.get("sentinel_kwargs", {}), **app.conf.task_publish_retry_policy},
    )


if "worker" in sys.argv[2:]:
    app.worker_main(["worker", "--concurrency=1", f"--hostname={os.environ['CONTENDER']}@%h"])
else:
    serve_operations(orders=lambda: ship.delay(uuid.uuid4().hex), options=discarded_options)
