"""Takes and releases pottery's Redlock. Under Sentinel, the primary is its only master.

With the argument `renewing`, a thread renews the lock, and stops the work if that fails.
Change the calls and their options to those of your own code.
"""
import os
import sys

import redis.sentinel
from pottery import Redlock
from protocol import KEY, LEASE, VARIANTS, renewing, serve, work
from redis_client import connect

options = {"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}
if "REDIS_URLS" in os.environ and "REDIS_SENTINELS" not in os.environ:
    masters = {redis.Redis.from_url(url, **options) for url in os.environ["REDIS_URLS"].split(",")}
else:
    masters = {connect(redis, **options)}


def turn():
    with Redlock(key=KEY, masters=masters, auto_release_time=LEASE):
        work()


def renewing_turn():
    lock = Redlock(key=KEY, masters=masters, auto_release_time=LEASE, num_extensions=sys.maxsize)
    with lock, renewing(lock.extend):
        work()


serve(renewing_turn if "renewing" in VARIANTS else turn)
