"""A holder stalls and is reaped. Is it told so when it wakes up?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

import signal

port = redis()
holder, other = Program("c1", port), Program("c2", port)
holder.enter()
holder.process.send_signal(signal.SIGSTOP)
other.enter()
holder.process.send_signal(signal.SIGCONT)
told = holder.says("lost", 5)
subscribers = redis_cli(port, "pubsub", "numsub", "orders").split()[1]
verdict(not told, f"the first holder said {told!r}; the lock has {subscribers} subscriber(s)")
