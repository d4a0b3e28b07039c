"""redis-py's Lock. `class` constructs it directly, which in 2.10 selects the form without Lua. `renewing` adds reacquire() and a timeout."""
import redis.sentinel
from protocol import KEY, LEASE, VARIANTS, renewing, serve, work
from redis_client import connect

client = connect(redis, **({"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}))


def turn():
    with redis.lock.Lock(client, KEY, timeout=LEASE) if "class" in VARIANTS else client.lock(KEY, timeout=LEASE):
        work()


def renewing_turn():
    with client.lock(KEY, timeout=LEASE, thread_local=False) as lock, renewing(lock.reacquire):
        work()


serve(renewing_turn if "renewing" in VARIANTS else turn)
