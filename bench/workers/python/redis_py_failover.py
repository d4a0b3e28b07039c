"""A web service that counts orders. bench/failover-clients publishes the lines of each case."""
import os
import sys

import redis
from order_service import addresses_in, serve

url = os.environ["REDIS_URL"]
name = os.environ.get("REDIS_SENTINEL_NAME")
sentinels = addresses_in("REDIS_SENTINELS")
nodes = [redis.cluster.ClusterNode(*address) for address in addresses_in("REDIS_URLS")]

match sys.argv[1]:
    case "address-defaults":
        client = redis.Redis.from_url(url)
    case "address-settings":
        client = redis.Redis.from_url(
            url,
            socket_timeout=3,
            retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )
        # A subscription must be allowed to stay quiet.
        client.pubsub = redis.Redis.from_url(url).pubsub
    case "address-asyncio":
        import redis.asyncio.retry

        client = redis.asyncio.Redis.from_url(
            url,
            socket_timeout=3,
            retry=redis.asyncio.retry.Retry(redis.backoff.NoBackoff(), 0),
            retry_on_error=[redis.ReadOnlyError],
        )
        # A subscription must be allowed to stay quiet.
        client.pubsub = redis.asyncio.Redis.from_url(url).pubsub
        import asyncio, threading  # not printed
        loop, incr = asyncio.new_event_loop(), client.incr  # not printed
        threading.Thread(target=loop.run_forever, daemon=True).start()  # not printed
        client.incr = lambda key: asyncio.run_coroutine_threadsafe(incr(key), loop).result()  # not printed
    case "address-url-timeout":
        url += "?socket_timeout=3"
        client = redis.Redis.from_url(url)
    case "address-url":
        url += "?socket_timeout=3&retry_on_error=ReadOnlyError"
        client = redis.Redis.from_url(url)
    case "sentinel-defaults":
        client = redis.Sentinel(sentinels).master_for(name)
    case "cluster-defaults":
        client = redis.RedisCluster(startup_nodes=nodes)

serve(lambda: client.incr("orders"))
