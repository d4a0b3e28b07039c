"""Takes and releases redis-py's lock.

With the argument `renewing`, a thread renews the lock, and stops the work if that fails.
Change the calls and their options to those of your own code.
"""
import redis.sentinel
from protocol import KEY, LEASE, VARIANTS, renewing, serve, work
from redis_client import connect

# Without a timeout, a renewal could wait for a silent server until the lease is over.
options = {"socket_timeout": LEASE / 3} if "renewing" in VARIANTS else {}
client = connect(redis, **options)


def turn():
    with client.lock(KEY, timeout=LEASE):
        work()


def renewing_turn():
    with client.lock(KEY, timeout=LEASE, thread_local=False) as lock, renewing(lock.reacquire):
        work()


serve(renewing_turn if "renewing" in VARIANTS else turn)
