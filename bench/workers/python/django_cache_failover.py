"""Counts orders in Django's own RedisCache. bench/failover-clients publishes the lines of each case."""
import os
import sys

from django_counter import serve_counter

CACHES = {
    "default": {
        "BACKEND": "django.core.cache.backends.redis.RedisCache",
        "LOCATION": os.environ["REDIS_URL"],
    }
}

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-django":
        import redis

        CACHES["default"].setdefault("OPTIONS", {}).update(
            socket_timeout=3,
            socket_connect_timeout=3,
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )

serve_counter(CACHES)
