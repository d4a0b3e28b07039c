import os
from urllib.request import urlopen

from celery import Celery
from celery_once import QueueOnce

REDIS_URL = os.environ["REDIS_URL"]
app = Celery("tasks", broker=REDIS_URL)
app.conf.update(
    ONCE={"backend": "celery_once.backends.Redis", "settings": {"url": REDIS_URL, "default_timeout": 5}},
    beat_schedule={"import": {"task": "tasks.import_feed", "schedule": 0.3, "args": ["news"]}},
)


@app.task(base=QueueOnce, once={"graceful": True, "unlock_before_run": "MISTAKE" in os.environ})
def import_feed(feed):
    urlopen(f"{os.environ['WORK_URL']}/{feed}")
