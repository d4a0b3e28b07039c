"""On a Redis that has just started, one instance releases. Can another get the lock?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second = Program("c1", port, lease=20000), Program("c2", port, lease=20000)
first.enter()
first.leave()
entered = second.enters(4)
verdict(not entered, f"another instance entered within 4 s of the release: {entered}")
