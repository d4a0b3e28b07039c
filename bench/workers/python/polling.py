"""Runs a query twice a second beside a web service, as the loop of a worker does."""
import sys
import threading
import time


def keep_polling(poll):
    def loop():
        while True:
            try:
                poll()
            except Exception as error:
                print(repr(error), file=sys.stderr, flush=True)
            time.sleep(0.5)

    threading.Thread(target=loop, daemon=True).start()
