import os
import threading
import time
from urllib.request import urlopen

from huey import RedisHuey

huey = RedisHuey("reports", url=os.environ["REDIS_URL"])


@huey.task()
@huey.lock_task("report")
def report():
    urlopen(f"{os.environ['WORK_URL']}/report")


@huey.on_startup()
def produce():
    def enqueue():
        while True:
            time.sleep(0.5)
            try:
                report()
            except Exception as error:
                print(error)

    threading.Thread(target=enqueue, daemon=True).start()
