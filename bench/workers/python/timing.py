"""Stands in for protocol.py: the program times its own turns, and prints the figures."""
import json
import time

KEY, LEASE, VARIANTS, renewing = "orders", 2, [], None
_waits = []
_asked_at = 0


def _now():
    return 1000 * time.perf_counter()


def work():
    _waits.append(_now() - _asked_at)


def serve(turn):
    global _asked_at
    for length in (1000, 1500):  # The first round warms the runtime up.
        _waits.clear()
        began = _asked_at = _now()
        while _asked_at - began < length:
            turn()
            _asked_at = _now()
        print(json.dumps({"waits": _waits, "millis": _asked_at - began}))
