"""A renewed lock on Redis, with a bug for each probe and race. Without BUG it is correct."""
import os
import select
import sys
import threading
import time
import uuid
from contextlib import suppress

from redis import Redis, RedisError

KEY, TTL, BUG = os.environ["LOCK_KEY"], int(os.environ["LOCK_TTL_MS"]), os.environ.get("BUG")
LEASE = TTL / 1000
redis = Redis.from_url(os.environ["REDIS_URL"], socket_timeout=LEASE)

IF_MINE = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end "
RENEW = {
    "growing-lease": IF_MINE + "return redis.call('pexpire', KEYS[1], redis.call('pttl', KEYS[1]) + ARGV[2])",
    "revived-key": "redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) " + IF_MINE + "return redis.call('pexpire', KEYS[1], ARGV[2])",
}.get(BUG, IF_MINE + "return redis.call('pexpire', KEYS[1], ARGV[2])")
RELEASE = {
    "still-held": IF_MINE + "return 1",
    "other-name": IF_MINE + "return redis.call('del', unpack(redis.call('keys', KEYS[1] .. '*')))",
}.get(BUG, IF_MINE + "return redis.call('del', KEYS[1])")


class Hold:
    def __init__(self):
        self.token, self.done = uuid.uuid4().hex, threading.Event()
        self.safe_until = time.monotonic() + 0.9 * LEASE

    def renew(self):
        while not self.done.wait(LEASE / 3):
            sent = time.monotonic()
            try:
                if not redis.eval(RENEW, 1, KEY, self.token, TTL):
                    self.safe_until = 0
                elif BUG != "needless-loss":
                    self.safe_until = sent + 0.9 * LEASE
            except RedisError:
                if BUG == "abandoned-renewal":
                    self.safe_until = float("inf")
                    return
        if BUG == "late-report":
            time.sleep(LEASE / 2)
            if hold is self:
                print("lost", KEY, flush=True)

    def work(self):
        threading.Thread(target=self.renew, daemon=True).start()
        print("enter", KEY, flush=True)
        while not select.select([sys.stdin], [], [], 0.02)[0]:
            if time.monotonic() > self.safe_until:
                print("lost", KEY, flush=True)
                break
        input()
        self.done.set()


while True:
    input(f"try {KEY}\n")
    hold = Hold()
    with suppress(RedisError):
        if redis.set(KEY, hold.token, nx=True, px=TTL) and time.monotonic() < hold.safe_until:
            hold.work()
            redis.eval(RELEASE, 1, KEY, hold.token)
