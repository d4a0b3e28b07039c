"""Connects redis-py to one Redis, or to the primary that Sentinel names."""
import os


def connect(package, **options):
    """`package` is `redis` or `redis.asyncio`, with its module `sentinel` imported."""
    if "REDIS_SENTINELS" not in os.environ:
        return package.StrictRedis.from_url(os.environ["REDIS_URL"], **options)
    addresses = [address.rsplit(":", 1) for address in os.environ["REDIS_SENTINELS"].split(",")]
    sentinel = package.sentinel.Sentinel([(host, int(port)) for host, port in addresses], **options)
    return sentinel.master_for(os.environ["REDIS_SENTINEL_NAME"])
