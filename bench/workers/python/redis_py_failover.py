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
