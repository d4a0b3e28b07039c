"""Task 1 outlasts its lease, task 2 takes the lock, and task 1 releases."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
program = Program("c1", port)
program.send("go 1")
program.expect("enter orders as=1")
program.send("go 2")
program.expect("enter orders as=2")
program.send("leave 1")
program.expect("try orders as=1")
kept = redis_cli(port, "exists", "orders") == "1"
verdict(not kept, f"the key of task 2 is still there: {kept}")
