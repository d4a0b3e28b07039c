import redis
from django.conf import settings
from redis.backoff import NoBackoff
from redis.retry import Retry

client = redis.Redis.from_url(
    settings.REDIS_URL,
    socket_timeout=1,
    socket_connect_timeout=1,
    retry=Retry(NoBackoff(), 0),
)


def reset():
    """Forget all connections, since they may lead to a former primary."""
    client.connection_pool.disconnect()
