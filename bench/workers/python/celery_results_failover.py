"""As celery_failover.py, but the worker stores each result in Redis.

The broker always has our settings, so that the cases differ only in the result backend.
bench/failover-clients publishes the lines of each case.
"""
import os
import sys
import uuid

import redis
from celery import Celery
from order_service import serve
from work_address import work


def fail_after_timeout(error, interval):
    if isinstance(error, redis.TimeoutError):
        raise error


is_worker = "worker" in sys.argv[2:]
url = os.environ["REDIS_URL"]
app = Celery("orders", broker=url, backend=url if is_worker else None)
ship = app.task(work, name="ship")

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        import redis
        from celery.signals import task_prerun

        @task_prerun.connect
        def prepare_result_backend(task, **_):
            task.backend.connparams.update(
                socket_timeout=3,
                socket_connect_timeout=3,
                retry=redis.retry.Retry(redis.backoff.NoBackoff(), 1),
                retry_on_error=[redis.ReadOnlyError, redis.TimeoutError],
            )

app.conf.task_publish_retry_policy["errback"] = fail_after_timeout
app.conf.broker_channel_error_retry = True
app.conf.broker_transport_options = {"socket_timeout": 3, "socket_connect_timeout": 3}

if is_worker:
    app.worker_main(["worker", "--concurrency=1", f"--hostname={os.environ['CONTENDER']}@%h"])
else:
    serve(lambda: ship.delay(uuid.uuid4().hex))
