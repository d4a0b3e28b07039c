"""A reader has 5 s. A second reader takes 1 s, and dies. Does a writer stay out?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
long = Program("c1", port, lease=5000, LOCK_SHARED="1")
short = Program("c2", port, lease=5000, LOCK_SHARED="1")
writer = Program("c3", port, lease=5000)
long.enter()
short.enter()
short.process.kill()
entered = writer.enters(3)
verdict(entered, f"a writer entered during the first reader's lease: {entered}")
