"""A project that has pasted our lines for Flask-Caching, for the checks on a healthy server."""
import os
import sys

import redis
from flask import Flask
from flask_caching import Cache
from healthy_service import discarded, serve_operations

url = os.environ["REDIS_URL"]
own = {"client_name": "shop"}
app = Flask("orders")
app.config.update(
    CACHE_TYPE="RedisCache", CACHE_KEY_PREFIX="", CACHE_REDIS_URL=url, CACHE_OPTIONS=dict(own)
)

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        # paste

cache = Cache(app).cache
serve_operations(
    orders=lambda: cache.inc("orders"),
    options=lambda: discarded(own, cache._write_client.connection_pool.connection_kwargs),
)
