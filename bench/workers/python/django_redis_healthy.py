"""A project that has pasted our lines for django-redis, for the checks on a healthy server."""
import os
import sys

from django.conf import settings
from django.core.cache import cache
from django_redis import get_redis_connection
from healthy_service import discarded, serve_operations

own = {"client_name": "shop"}
CACHES = {
    "default": {
        "BACKEND": "django_redis.cache.RedisCache",
        "LOCATION": os.environ["REDIS_URL"],
        "KEY_FUNCTION": lambda key, prefix, version: key,
        "OPTIONS": {"CONNECTION_POOL_KWARGS": dict(own)},
    }
}

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-django":
        # paste

settings.configure(CACHES=CACHES)
cache.add("orders", 0, None)
client = get_redis_connection()


def listen():
    subscription = client.pubsub(ignore_subscribe_messages=True)
    subscription.subscribe("events")
    next(subscription.listen())


serve_operations(
    orders=lambda: cache.incr("orders"),
    listen=listen,
    block=lambda: client.blpop("inbox"),
    options=lambda: discarded(own, client.connection_pool.connection_kwargs),
)
