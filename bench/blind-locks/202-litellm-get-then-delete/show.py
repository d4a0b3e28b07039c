"""A release is delayed until the lease has ended and another instance has the lock."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
held, resume = threading.Event(), threading.Event()


def delay_release(data):
    if b"\r\nDEL\r\n" in data or b"EVAL" in data:
        held.set()
        resume.wait()


first, second = Program("c1", proxy(port, delay_release), lease=3000), Program("c2", port, lease=3000)
first.enter()
first.send()
held.wait(5) or sys.exit("the release was not seen")
second.enter()
resume.set()
first.expect("try")
kept = "orders" in redis_cli(port, "keys", "*")
verdict(not kept, f"the key of the second holder is still there: {kept}")
