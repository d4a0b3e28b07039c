"""Counts orders with django-redis. bench/failover-clients publishes the lines of each case."""
import os
import sys

from django_counter import serve_counter

CACHES = {
    "default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}
}

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-django":
        import redis

        options = CACHES["default"].setdefault("OPTIONS", {})
        options.update(SOCKET_TIMEOUT=3, SOCKET_CONNECT_TIMEOUT=3)
        options.setdefault("CONNECTION_POOL_KWARGS", {}).update(
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )

serve_counter(CACHES)
