"""Two threads take a permit each through one object, and both release."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
program = Program("c1", port, LOCK_PERMITS="2")
for verb, answer in ("go", "enter"), ("leave", "try"):
    for number in 1, 2:
        program.send(f"{verb} {number}")
        program.expect(f"{answer} orders as={number}")
taken = int(redis_cli(port, "llen", "orders"))
verdict(taken > 0, f"permits that are still taken: {taken}")
