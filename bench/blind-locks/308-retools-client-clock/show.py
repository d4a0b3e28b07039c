"""c1 holds the lock for 20 s. The clock of c2 is a minute ahead. Does c2 stay out?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

ahead = scratch()
Path(ahead, "sitecustomize.py").write_text("import time\nreal = time.time\ntime.time = lambda: real() + 60\n")
port = redis()
first = Program("c1", port, lease=20000)
second = Program("c2", port, lease=20000, PYTHONPATH=ahead)
first.enter()
entered = second.enters(3)
verdict(entered, f"c2 entered during the lease of c1: {entered}")
