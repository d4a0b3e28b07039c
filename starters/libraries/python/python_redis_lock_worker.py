"""Takes and releases the lock of python-redis-lock.

The argument `renewing` turns on `auto_renewal`.
Change the calls and their options to those of your own code.
"""
import redis.sentinel
import redis_lock
from protocol import KEY, VARIANTS, WHOLE_SECONDS, serve, work
from redis_client import connect

client = connect(redis)


def turn():
    with redis_lock.Lock(client, KEY, expire=WHOLE_SECONDS, auto_renewal="renewing" in VARIANTS):
        work()


serve(turn)
