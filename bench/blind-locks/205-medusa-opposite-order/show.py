"""Two instances wait for the same two keys, and the holder releases. Does either get in?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
holder, *waiters = (Program(name, port, lease=60000) for name in ("c1", "c2", "c3"))


def both_get_a_turn():
    holder.enter()
    for waiter in waiters:
        waiter.send()
    time.sleep(0.3)
    holder.leave()
    waiting, end = list(waiters), time.monotonic() + 6
    while waiting and time.monotonic() < end:
        for waiter in waiting:
            if waiter.says("enter", 0.05):
                waiter.leave()
                waiting.remove(waiter)
    return not waiting


passed = all(both_get_a_turn() for _ in range(15))
owners = set(redis_cli(port, "mget", "medusa_lock:orders", "medusa_lock:orders:customer").split())
verdict(not passed, f"both waiters got a turn in each of 15 rounds: {passed}; owners left: {len(owners)}")
