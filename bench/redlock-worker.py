# Redlock on redis-py, for scorecard.ts: the lock of `init python` uses only one server.
import os
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from redis import Redis, RedisError

RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end"

nodes = [Redis.from_url(url, socket_timeout=0.25, socket_connect_timeout=0.25) for url in os.environ["REDIS_URLS"].split(",")]
key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"])
threads = ThreadPoolExecutor(len(nodes))


def say(words):
    print(words, flush=True)
    input()


def count_yes(request):
    def ask(node):
        try:
            return bool(request(node))
        except RedisError:
            return False

    return sum(threads.map(ask, nodes))


while True:
    say(f"try {key}")
    token, began = uuid.uuid4().hex, time.monotonic()
    votes = count_yes(lambda node: node.set(key, token, nx=True, px=lease))
    validity = int(0.99 * lease - 2 - 1000 * (time.monotonic() - began))
    if votes > len(nodes) // 2 and validity > 0:
        say(f"enter {key} token={token} validity={validity}")
    count_yes(lambda node: node.eval(RELEASE, 1, key, token))
