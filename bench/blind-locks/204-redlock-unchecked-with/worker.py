"""The `with` statement of the Python package redlock."""

import os
import sys
from urllib.parse import urlparse

from redlock import RedLock

key = os.environ["LOCK_KEY"]
lease = int(os.environ["LOCK_TTL_MS"])
nodes = [{"host": url.hostname, "port": url.port} for url in map(urlparse, os.environ["REDIS_URLS"].split(","))]


def tell_test(message):
    print(message, flush=True)
    input()


lock = RedLock(key, connection_details=nodes, ttl=lease)
while True:
    tell_test(f"try {key}")
    entered = False
    try:
        with lock:
            entered = True
            tell_test(f"enter {key}")
    except Exception as error:
        print(repr(error), file=sys.stderr)
    if not entered:
        print(f"refused {key}", flush=True)
