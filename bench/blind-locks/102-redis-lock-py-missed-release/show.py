"""The holder releases between the waiter's failed SET and its SUBSCRIBE."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
holder = Program("c1", port, lease=5000)


def release_first(request):
    if b"\nSUBSCRIBE" in request:
        holder.leave()


waiter = Program("c2", proxy(port, release_first), lease=5000)
holder.enter()
began = time.monotonic()
waiter.send()
answer = waiter.expect(("enter", "refused"), 15)
verdict(answer.startswith("refused"), f"{answer!r} after {time.monotonic() - began:.1f} s beside a free lock")
