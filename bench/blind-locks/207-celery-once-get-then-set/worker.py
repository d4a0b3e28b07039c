"""A task of celery-once, which Celery runs in the calling process."""

import math
import os
import sys

from celery import Celery
from celery_once import QueueOnce

key = os.environ["LOCK_KEY"]
url = os.environ["REDIS_URL"]
lease = math.ceil(int(os.environ["LOCK_TTL_MS"]) / 1000)
app = Celery(broker="memory://")
app.conf.task_always_eager = True
# Version 1 reads the first setting, and version 2 the second.
app.conf.ONCE_REDIS_URL = url
app.conf.ONCE = {"backend": "celery_once.backends.Redis", "settings": {"url": url}}


def tell_test(message):
    print(message, flush=True)
    input()


@app.task(base=QueueOnce, name=key, once={"timeout": lease})
def work():
    global entered
    entered = True
    tell_test(f"enter {key}")


while True:
    tell_test(f"try {key}")
    entered = False
    try:
        work.delay()
    except Exception as error:
        print(repr(error), file=sys.stderr)
    if not entered:
        print(f"refused {key}", flush=True)
