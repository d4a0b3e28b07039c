"""sherlock's RedisLock, renewed with renew()."""
import os

import redis
import sherlock
from protocol import KEY, WHOLE_SECONDS, renewing, serve, work

client = redis.StrictRedis.from_url(os.environ["REDIS_URL"])


def turn():
    lock = sherlock.RedisLock(KEY, client=client, expire=WHOLE_SECONDS)

    def renew():
        if not lock.renew():
            raise sherlock.LockException("not renewed")

    with lock, renewing(renew):
        work()


serve(turn)
