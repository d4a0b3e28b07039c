"""A web service that enqueues a job for each order, or with `worker` the process that does them.

bench/failover-clients publishes the lines of each case.
"""
import os
import sys
import uuid

import redis
from celery import Celery
from order_service import addresses_in, serve
from work_address import work

name = os.environ.get("REDIS_SENTINEL_NAME")
sentinels = ";".join(f"sentinel://{host}:{port}" for host, port in addresses_in("REDIS_SENTINELS"))
app = Celery("orders", broker=sentinels or os.environ["REDIS_URL"])
ship = app.task(work, name="ship")

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        import redis

        def fail_after_timeout(error, interval):
            if isinstance(error, redis.TimeoutError):
                raise error

        # These lines must follow the rest of your configuration.
        app.conf.task_publish_retry_policy["errback"] = fail_after_timeout
        app.conf.broker_channel_error_retry = True
        options = app.conf.broker_transport_options
        options.update(socket_timeout=3, socket_connect_timeout=3)
    case "address-django":
        import redis

        def fail_after_timeout(error, interval):
            if isinstance(error, redis.TimeoutError):
                raise error

        CELERY_TASK_PUBLISH_RETRY_POLICY = {
            "max_retries": 3,
            "interval_start": 0,
            "interval_step": 0.2,
            **globals().get("CELERY_TASK_PUBLISH_RETRY_POLICY", {}),
            "errback": fail_after_timeout,
        }
        CELERY_BROKER_CHANNEL_ERROR_RETRY = True
        CELERY_BROKER_TRANSPORT_OPTIONS = {
            **globals().get("CELERY_BROKER_TRANSPORT_OPTIONS", {}),
            "socket_timeout": 3,
            "socket_connect_timeout": 3,
        }
        app.config_from_object(dict(globals()), namespace="CELERY")  # not printed
    case "sentinel-defaults":
        app.conf.broker_transport_options = {"master_name": name}
    case "sentinel-settings":
        app.conf.broker_transport_options = {"master_name": name}  # not printed
        import redis

        def fail_after_timeout(error, interval):
            if isinstance(error, redis.TimeoutError):
                raise error

        # These lines must follow the rest of your configuration.
        app.conf.task_publish_retry_policy["errback"] = fail_after_timeout
        app.conf.broker_channel_error_retry = True
        options = app.conf.broker_transport_options
        options.update(socket_timeout=3, socket_connect_timeout=3)
        options.setdefault("sentinel_kwargs", {}).update(socket_timeout=1)

if "worker" in sys.argv[2:]:
    app.worker_main(["worker", "--concurrency=1", f"--hostname={os.environ['CONTENDER']}@%h"])
else:
    serve(lambda: ship.delay(uuid.uuid4().hex))
