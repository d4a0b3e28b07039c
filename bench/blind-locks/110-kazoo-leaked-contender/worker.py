"""A worker that tries kazoo's lock without blocking, with a new lock object each time."""

import os
import sys
import time

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException

from recipe import Lock

key = os.environ["LOCK_KEY"]
holding = False


def on_state(state):
    global holding
    if holding and state != KazooState.CONNECTED:
        holding = False
        say("lost")


def say(verb):
    sys.stdout.write(f"{verb} {key}\n")
    sys.stdout.flush()


client = KazooClient(
    os.environ["ZOOKEEPER_CONNECT"],
    timeout=int(os.environ["LOCK_TTL_MS"]) / 1000,
    connection_retry={"max_tries": -1, "max_delay": 1},
    command_retry={"max_tries": -1, "max_delay": 1},
)
client.add_listener(on_state)
client.start()

while True:
    say("try")
    input()
    lock = Lock(client, f"/{key}")
    try:
        acquired = lock.acquire(blocking=False)
    except KazooException as error:
        print(repr(error), file=sys.stderr)
        acquired = False
    if not acquired:
        time.sleep(0.05)
        say("refused")
        continue
    holding = True
    say("enter")
    input()
    holding = False
    lock.release()
