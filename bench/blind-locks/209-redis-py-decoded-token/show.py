"""One instance takes the lock and releases it. Can another get it?"""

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
