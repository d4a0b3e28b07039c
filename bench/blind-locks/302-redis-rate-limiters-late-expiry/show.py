"""The first holder dies. Does the semaphore come back after its expiry?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second = Program("c1", port), Program("c2", port)
first.enter()
first.process.kill()
entered = second.enters(10)
verdict(not entered, f"c2 entered within five leases: {entered}")
