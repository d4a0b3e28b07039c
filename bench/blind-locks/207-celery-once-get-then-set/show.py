"""One instance's write of the key is delayed while another takes the lock. Do both enter?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
held, resume = threading.Event(), threading.Event()


def delay_write(data):
    if b"orders" in data and (b"\r\nSET" in data or b"EVAL" in data):
        held.set()
        resume.wait()


first, second = Program("c1", proxy(port, delay_write), lease=20000), Program("c2", port, lease=20000)
first.send()
held.wait(10) or sys.exit("the write was not seen")
second.enter()
resume.set()
entered = first.expect(("enter", "refused")).startswith("enter")
verdict(entered, f"both instances entered: {entered}")
