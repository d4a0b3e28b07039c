"""Celery beat with RedBeat's scheduler, whose lock elects the instance that sends the tasks."""

import math
import os
import select
import sys

from celery import Celery
from celery.beat import Service
from celery.signals import beat_init

key = os.environ["LOCK_KEY"]
lease = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)
app = Celery(broker=os.environ["REDIS_URL"])
app.conf.update(redbeat_redis_url=os.environ["REDIS_URL"], redbeat_lock_key=key, redbeat_lock_timeout=lease)


def lead(scheduler):
    """Ticks as beat's main loop does, until the test sends a line. An error ends beat."""
    try:
        while not select.select([sys.stdin], [], [], scheduler.tick())[0]:
            pass
    except Exception as error:
        print(repr(error), file=sys.stderr)
        print(f"lost {key}", flush=True)
    input()


while True:
    beat = Service(app, max_interval=lease / 5, scheduler_cls="redbeat.RedBeatScheduler")
    scheduler = beat.scheduler
    print(f"try {key}", flush=True)
    input()
    beat_init.send(sender=beat)  # RedBeat waits for its lock here, and Celery only logs an error
    if not scheduler.lock:
        print(f"refused {key}", flush=True)
        continue
    print(f"enter {key}", flush=True)
    lead(scheduler)
    try:
        scheduler.close()
    except Exception as error:
        print(repr(error), file=sys.stderr)
