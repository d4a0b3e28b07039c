import os

from celery import Celery

app = Celery("schedule", broker=os.environ["REDIS_URL"])
app.conf.update(
    beat_scheduler="redbeat.RedBeatScheduler",
    beat_schedule={"clean": {"task": "clean", "schedule": 1}},
    beat_max_loop_interval=1,
    redbeat_redis_url=os.environ["REDIS_URL"],
    redbeat_lock_timeout=5,
)
