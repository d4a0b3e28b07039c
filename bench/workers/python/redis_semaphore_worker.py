"""The Semaphore of redis-semaphore on PyPI, one for each process. Its permits have no lease."""
import os

import redis
from protocol import KEY, serve, work
from redis_semaphore import Semaphore

semaphore = Semaphore(redis.Redis.from_url(os.environ["REDIS_URL"]), count=int(os.environ["LOCK_PERMITS"]), namespace=KEY)


def turn():
    with semaphore:
        work()


serve(turn)
