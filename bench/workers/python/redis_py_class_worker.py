"""redis-py's Lock, constructed directly. In 2.10 that selects the form without Lua."""
import redis.sentinel
from protocol import KEY, LEASE, serve, work
from redis_client import connect

client = connect(redis)


def turn():
    with redis.lock.Lock(client, KEY, timeout=LEASE):
        work()


serve(turn)
