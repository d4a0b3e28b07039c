"""Nobody holds the permit, and the lease is 5 s. How long does an acquire take?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

program = Program("c1", redis(), lease=5000)
began = time.monotonic()
entered = program.enters(12)
seconds = time.monotonic() - began
verdict(seconds > 4, f"entered: {entered}, after {seconds:.1f} s")
