"""A recurring job under the lock of redis-py."""
import os
import time

from redis import StrictRedis
from work_address import work

client = StrictRedis.from_url(os.environ["REDIS_URL"])
while True:
    try:
        with client.lock("report", timeout=10, blocking_timeout=2):
            work("report")
    except Exception as error:
        print(repr(error), flush=True)
    time.sleep(0.3)
