"""The holder dies. Does a waiter get the lock when the lease of 1 s has ended?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
holder, waiter = Program("c1", port, lease=1000), Program("c2", port, lease=1000)
holder.enter()
holder.leave()
holder.enter()
holder.process.kill()
entered = waiter.enters(6)
verdict(not entered, f"the waiter entered within six leases: {entered}")
