"""A project that has pasted our lines for Django's RedisCache, for the checks on a healthy server.

This cache does not offer its client, so the project has no subscription and no blocking read.
"""
import os
import sys

from django.conf import settings
from django.core.cache import cache
from healthy_service import discarded, serve_operations

own = {"client_name": "shop"}
CACHES = {
    "default": {
        "BACKEND": "django.core.cache.backends.redis.RedisCache",
        "LOCATION": os.environ["REDIS_URL"],
        "KEY_FUNCTION": lambda key, prefix, version: key,
        "OPTIONS": dict(own),
    }
}

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-django":
        # paste

settings.configure(CACHES=CACHES)
cache.add("orders", 0, None)
serve_operations(
    orders=lambda: cache.incr("orders"),
    options=lambda: discarded(own, cache._cache.get_client().connection_pool.connection_kwargs),
)
