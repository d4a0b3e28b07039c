"""A holder downgrades, and works for three leases. Does the watchdog keep a writer out?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
holder, other = Program("c1", port), Program("c2", port)
holder.enter()
entered = other.enters(6)
if not entered:
    holder.leave()
    other.expect("enter")
verdict(entered, f"a second instance entered beside the live holder: {entered}")
