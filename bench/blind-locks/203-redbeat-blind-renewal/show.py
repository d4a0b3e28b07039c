"""The leader is cut off until another has the lock. Does it stop when it is back?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
connected = threading.Event()
connected.set()
first, second = Program("c1", proxy(port, lambda data: connected.wait())), Program("c2", port)
first.enter()
connected.clear()
second.enter()
connected.set()
stopped = bool(first.says("lost", 5))
verdict(not stopped, f"the former leader stopped within 5 s: {stopped}")
