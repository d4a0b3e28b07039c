"""A worker that limits the rate of its jobs. With `reload`, it loads a missing script again."""
import os
import sys
import time
import uuid

from pyrate_limiter import Duration, Limiter, Rate, RedisBucket
from pyrate_limiter.buckets.redis_bucket import LuaScript
from redis import Redis
from redis.exceptions import NoScriptError
from work_address import work

client = Redis.from_url(os.environ["REDIS_URL"])
bucket = RedisBucket.init([Rate(20, Duration.SECOND)], client, "exports")
limiter = Limiter(bucket, raise_when_fail=False)


def is_allowed():
    try:
        return limiter.try_acquire("export")
    except NoScriptError:
        if "reload" not in sys.argv:
            raise
        client.script_load(LuaScript.PUT_ITEM)
        return limiter.try_acquire("export")


while True:
    try:
        if is_allowed():
            work(uuid.uuid4().hex)
    except Exception as error:
        print(repr(error), flush=True)
    time.sleep(0.3)
