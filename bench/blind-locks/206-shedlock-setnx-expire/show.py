"""An instance dies just after the command that creates the key. Does the lock come free?"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from showlib import *

port = redis()
created = threading.Event()


def cut_after_set(data):
    if created.is_set():
        return False
    if b"orders" in data and b"\r\nSET" in data:
        created.set()


first, second = Program("c1", proxy(port, cut_after_set)), Program("c2", port)
first.send()
created.wait(10) or sys.exit("the key was not created")
time.sleep(0.5)
first.process.kill()
entered = second.enters(6)
verdict(not entered, f"another instance entered within three leases: {entered}")
