"""The replies to an acquire come after its lease has ended, and another has the lock. Do both enter?"""

import signal
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

ports = [redis() for _ in range(3)]
first, second = (
    Program(name, 0, REDIS_URLS=",".join(f"redis://127.0.0.1:{port}" for port in ports)) for name in ("c1", "c2")
)
first.enter()  # loads the scripts, so that an acquire is one round trip
first.leave()
for port in ports:
    redis_cli(port, "client", "pause", "700")
first.send()
time.sleep(0.2)
first.process.send_signal(signal.SIGSTOP)  # the replies wait in its sockets
time.sleep(3)
second.enter()
first.process.send_signal(signal.SIGCONT)
entered = first.expect(("enter", "refused")).startswith("enter")
verdict(entered, f"acquire() returned a lock that another instance had: {entered}")
