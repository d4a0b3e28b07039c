"""A Celery worker with two processes. `alone` keeps it from talking to the other workers."""
import os
import sys
import threading

from celery import Celery
from celery.signals import worker_ready
from work_address import supply_forever, work

app = Celery("exports", broker=os.environ["REDIS_URL"])
export = app.task(work, name="export")


@worker_ready.connect
def start_producer(**_):
    threading.Thread(target=supply_forever, args=[export.delay], daemon=True).start()


options = ["--without-mingle", "--without-gossip"] if "alone" in sys.argv else []
app.worker_main(["worker", "--concurrency=2", f"--hostname={os.environ['CONTENDER']}@%h", *options])
