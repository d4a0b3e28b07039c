"""The DEL of c1 is delayed until c2 has the lock. Does the key of c2 survive?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
delayed, go_on = threading.Event(), threading.Event()


def delay_del(request):
    if b"\r\nDEL\r\n" in request:
        delayed.set()
        go_on.wait()


first, second = Program("c1", proxy(port, delay_del)), Program("c2", port)
second.enter()  # warms it up
second.leave()
first.enter()
first.send()
delayed.wait(5) or sys.exit("c1 sent no DEL")
second.enter()
redis_cli(port, "pexpire", "orders", "20000")  # so that the key cannot go by expiry
go_on.set()
first.expect("try")
kept = redis_cli(port, "exists", "orders") == "1"
verdict(not kept, f"the key of c2 is still there: {kept}")
