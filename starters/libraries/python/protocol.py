"""Talks to redlock-chaos, and needs no change.

The test decides when the program asks for the lock, and how long the work takes. Like a service,
the program logs an exception and lives on.
"""
import asyncio
import contextlib
import os
import sys
import threading
import time
import traceback

KEY = os.environ["LOCK_KEY"]
LEASE = int(os.environ["LOCK_TTL_MS"]) / 1000  # in seconds
WHOLE_SECONDS = max(1, round(LEASE))
IS_READER = bool(os.environ.get("LOCK_SHARED"))
VARIANTS = sys.argv[1:]

_output = threading.Lock()
_state = "asking"
_waits = []
_asked_at = 0


def _say(state, line):
    global _state
    with _output:
        _state = state
        print(line, flush=True)


def _await_order():
    return sys.stdin.readline() or os._exit(0)


def _ask():
    _say("asking", "try " + KEY + " timeable")
    return _await_order()


def _now():
    return 1000 * time.perf_counter()


def _turns_for(order):
    """Yields once for each turn. To time the lock, `compare` orders as many as possible."""
    global _state, _asked_at
    if not order.startswith("time "):
        yield
        if _state == "asking":
            print("refused " + KEY, flush=True)
        return
    _state = "timing"
    _waits.clear()
    began = _asked_at = _now()
    end = began + int(order.split()[1])
    while _asked_at < end:
        yield
        _asked_at = _now()
    print("\n".join("waited {} {}".format(KEY, wait) for wait in _waits))
    print("timed", KEY, _asked_at - began, flush=True)


def work(shared=False):
    """The critical section."""
    global _state
    if _state == "timing":
        _waits.append(_now() - _asked_at)
        return
    _say("holding", "enter " + KEY + (" shared" if shared else ""))
    _await_order()
    with _output:
        _state = "done"


async def work_async():
    if _state == "timing":
        work()
    else:
        await asyncio.get_event_loop().run_in_executor(None, work)


def lost(reason):
    """Stops the work, if any is under way."""
    global _state
    with _output:
        if _state == "holding":
            _state = "done"
            print("lost {} {!r}".format(KEY, reason), flush=True)


@contextlib.contextmanager
def renewing(renew):
    """Calls `renew` three times in a lease, and stops the work if it raises."""
    done = threading.Event()

    def repeat():
        try:
            while not done.wait(LEASE / 3):
                renew()
                with _output:
                    if _state == "holding" and not done.is_set():
                        print("renewed " + KEY, flush=True)
        except Exception as error:
            if not done.is_set():
                lost(error)

    threading.Thread(target=repeat, daemon=True).start()
    try:
        yield
    finally:
        done.set()


def serve(turn):
    """Repeats `turn`, which takes the lock, calls `work`, and releases the lock."""
    while True:
        for _ in _turns_for(_ask()):
            try:
                turn()
            except Exception:
                traceback.print_exc()


async def serve_async(turn):
    while True:
        for _ in _turns_for(await asyncio.get_event_loop().run_in_executor(None, _ask)):
            try:
                await turn()
            except Exception:
                traceback.print_exc()
