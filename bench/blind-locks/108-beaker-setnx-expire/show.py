"""An instance dies as soon as the command that sets its key has been sent."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()


def kill_at_set(request):
    if b"\nSET" in request:
        victim.process.kill()
        victim.process.wait()


victim, other = Program("c1", proxy(port, kill_at_set), lease=1000), Program("c2", port, lease=1000)
other.enter()
other.leave()
victim.send()
time.sleep(0.3)
expiry = redis_cli(port, "pttl", "beaker_lock:orders")
entered = other.enters(5)
verdict(not entered, f"the key's PTTL was {expiry}; another instance entered within five leases: {entered}")
