"""c1 outlasts its lease, c2 takes the lock, and c1 unlocks."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second = Program("c1", port), Program("c2", port, lease=20000)
first.enter()
second.enter()
first.leave()
kept = redis_cli(port, "exists", "locks:orders") == "1"
verdict(not kept, f"the key of c2 is still there: {kept}")
