"""Both permits are taken. Does a third caller stay out?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
first, second, third = (Program(name, port, lease=20000, LOCK_PERMITS="2") for name in ("c1", "c2", "c3"))
first.enter()
second.enter()
entered = third.enters(3)
verdict(entered, f"a third holder entered: {entered}")
