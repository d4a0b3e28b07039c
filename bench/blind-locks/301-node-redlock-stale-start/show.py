"""c2 waits for longer than one lease. Can it keep the lock that it then gets?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second = Program("c1", port), Program("c2", port)
first.enter()
second.send()
time.sleep(2.5)
first.leave()
second.expect("enter")
lost = bool(second.says("lost", 1))
time.sleep(2)
kept = redis_cli(port, "exists", "orders") == "1"
verdict(lost or not kept, f"c2 was aborted at once: {lost}; its key was renewed: {kept}")
