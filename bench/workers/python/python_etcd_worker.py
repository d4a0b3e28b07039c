"""python-etcd's Lock, on version 2 of etcd's API."""
import os

import etcd
from protocol import KEY, WHOLE_SECONDS, serve, work

host, port = os.environ["ETCD_V2"].split(":")
client = etcd.Client(host=host, port=int(port))


def turn():
    lock = etcd.Lock(client, KEY)
    try:
        # 0 means no time limit. The default of 0.4.3 fails on Python 3.
        if lock.acquire(blocking=True, lock_ttl=WHOLE_SECONDS, timeout=0):
            work()
    finally:
        lock.release()


serve(turn)
