"""A project that has pasted our lines for redis-py, for the checks on a healthy server."""
import asyncio
import os
import sys

import redis
from healthy_service import serve_coroutines, serve_operations

url = os.environ["REDIS_URL"]

match sys.argv[1]:
    case "address-defaults":
        client = redis.Redis.from_url(url)
    case "address-settings":
        # paste
    case "address-asyncio":
        # paste
    case "address-url-timeout":
        # paste
    case "address-url":
        # paste


def listen():
    subscription = client.pubsub(ignore_subscribe_messages=True)
    subscription.subscribe("events")
    next(subscription.listen())


async def listen_async():
    subscription = client.pubsub(ignore_subscribe_messages=True)
    await subscription.subscribe("events")
    await anext(subscription.listen())


if isinstance(client, redis.Redis):
    serve_operations(
        orders=lambda: client.incr("orders"), listen=listen, block=lambda: client.blpop("inbox")
    )
else:
    asyncio.run(
        serve_coroutines(
            orders=lambda: client.incr("orders"),
            listen=listen_async,
            block=lambda: client.blpop("inbox"),
        )
    )
