"""A Celery worker that imports a feed on a schedule, one import at a time. With MISTAKE=1 its lease is shorter than an import."""
import os
import time

import redis
from celery import Celery

app = Celery("tasks", broker=os.environ["REDIS_URL"])
app.conf.beat_schedule = {"import": {"task": "tasks.import_feed", "schedule": 0.2, "args": ["news"], "options": {"expires": 0.5}}}
client = redis.Redis.from_url(os.environ["REDIS_URL"])


@app.task(ignore_result=True)
def import_feed(feed):
    lock = client.lock(f"import-lock:{feed}", timeout=0.3 if os.environ.get("MISTAKE") else 3)
    if not lock.acquire(blocking=False):
        return
    try:
        time.sleep(0.7)
    finally:
        lock.release()
