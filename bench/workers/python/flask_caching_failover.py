"""Counts orders with Flask-Caching. bench/failover-clients publishes the lines of each case."""
import os
import sys
from concurrent.futures import ThreadPoolExecutor

import redis
from flask import Flask
from flask_caching import Cache
from order_service import serve

url = os.environ["REDIS_URL"]
app = Flask("orders")
app.config.update(CACHE_TYPE="RedisCache", CACHE_KEY_PREFIX="", CACHE_REDIS_URL=url)

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        options = dict(app.config.get("CACHE_OPTIONS") or {})
        options.update(
            db=app.config.get("CACHE_REDIS_DB", 0),
            socket_timeout=3,
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )
        app.config["CACHE_REDIS_HOST"] = redis.from_url(url, **options)
        app.config["CACHE_REDIS_URL"] = None

cache = Cache(app).cache
# One thread serves all requests, as in Gunicorn's default.
thread = ThreadPoolExecutor(1)
serve(lambda: thread.submit(cache.inc, "orders").result())
