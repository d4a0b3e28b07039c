"""A refresh in the background ends. Is its lock, with a lease of 10 s, free again?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second = Program("c1", port, lease=10000), Program("c2", port, lease=10000)
for _ in "fills the cache", "refreshes it in the background":
    first.enter()
    first.leave()
entered = second.enters(3)
verdict(not entered, f"another instance entered within 3 s of the release: {entered}")
