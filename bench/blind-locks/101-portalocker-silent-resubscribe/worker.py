"""portalocker's RedisLock, which reports a lost lock by interrupting the main thread."""

import os
import select
import signal
import sys
from urllib.parse import urlparse

import portalocker
from redis import Redis

url = urlparse(os.environ["REDIS_URL"])
key = os.environ["LOCK_KEY"]
redis = Redis(host=url.hostname, port=url.port, decode_responses=True, health_check_interval=10)
interrupted = False


def on_interrupt(*_):
    global interrupted
    interrupted = True


def hold():
    print(f"enter {key}", flush=True)
    while not select.select([sys.stdin], [], [], 0.01)[0]:
        if interrupted:
            print(f"lost {key}", flush=True)
            break
    input()


signal.signal(signal.SIGINT, on_interrupt)
while True:
    print(f"try {key}", flush=True)
    input()
    interrupted = False
    lock = portalocker.RedisLock(key, connection=redis)
    try:
        lock.acquire()
    except Exception as error:
        print(repr(error), file=sys.stderr)
        print(f"refused {key}", flush=True)
    else:
        hold()
    try:
        lock.release()
    except Exception as error:
        print(repr(error), file=sys.stderr)
