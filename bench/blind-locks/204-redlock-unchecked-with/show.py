"""One instance holds the lock. Does another enter its `with` block?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

urls = ",".join(f"redis://127.0.0.1:{redis()}" for _ in range(3))
first, second = (Program(name, 0, lease=20000, REDIS_URLS=urls) for name in ("c1", "c2"))
first.enter()
entered = second.enters(4)
verdict(entered, f"a second instance entered during the lease: {entered}")
