"""The token of c1 is taken back as stale, and c1 then signals it. How many can enter afterwards?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
programs = [Program(name, port, LOCK_PERMITS="2") for name in ("c1", "c2", "c3")]
first, second, _ = programs
first.enter()
time.sleep(2.3)
second.enter()
second.leave()
first.leave()
holders = sum(program.enters(0.5) for program in programs)
verdict(holders > 2, f"{holders} holders of 2 permits")
