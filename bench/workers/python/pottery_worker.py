"""pottery's Redlock. Under Sentinel, the primary is its only master. `renewing` adds extend() and a timeout."""
import os
import sys

import redis.sentinel
from pottery import Redlock
from protocol import KEY, LEASE, VARIANTS, renewing, serve, work
from redis_client import connect

options = {"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}
if "REDIS_SENTINELS" in os.environ:
    masters = {connect(redis, **options)}
else:
    masters = {redis.Redis.from_url(url, **options) for url in os.environ["REDIS_URLS"].split(",")}


def turn():
    with Redlock(key=KEY, masters=masters, auto_release_time=LEASE):
        work()


def renewing_turn():
    with Redlock(key=KEY, masters=masters, auto_release_time=LEASE, num_extensions=sys.maxsize) as lock, renewing(lock.extend):
        work()


serve(renewing_turn if "renewing" in VARIANTS else turn)
