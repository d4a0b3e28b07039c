"""A recurring job in a process that single-beat runs on only one instance. `child` is that process."""
import os
import sys
import time

from work_address import work

if "child" in sys.argv:
    while True:
        try:
            work("digest")
        except Exception as error:
            print(repr(error), flush=True)
        time.sleep(0.3)

os.environ.update(
    SINGLE_BEAT_REDIS_SERVER=os.environ["REDIS_URL"],
    SINGLE_BEAT_IDENTIFIER="digest",
    SINGLE_BEAT_HOST_IDENTIFIER=os.environ["CONTENDER"],
    SINGLE_BEAT_LOCK_TIME="4",
    SINGLE_BEAT_INITIAL_LOCK_TIME="5",
)
# single-beat reads its settings when it is imported, and its command from the arguments.
from singlebeat.beat import run_process

sys.argv[1:] = [sys.executable, "-S", __file__, "child"]
run_process()
