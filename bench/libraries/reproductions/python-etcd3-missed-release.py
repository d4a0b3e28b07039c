# python-etcd3: a waiter misses a release that comes between its refused attempt and its watch.
#   pip install etcd3==0.12.0 protobuf==3.20.3 tenacity==6.1.0
#   python python-etcd3-missed-release.py 127.0.0.1 2379
import os
import sys
import time

import etcd3

host, port = sys.argv[1:]
key = "orders-{}".format(os.getpid())
holder = etcd3.client(host, port).lock(key)
holder.acquire()

# The holder releases the lock just before the waiter's watch reaches the server.
client = etcd3.client(host, port)
watch_once = client.watch_once
client.watch_once = lambda *arguments: (holder.release(), watch_once(*arguments))

began = time.monotonic()
client.lock(key).acquire(timeout=10)
print("expected: the waiter gets the free lock at once")
print("observed: it waited for {:.1f} s".format(time.monotonic() - began))
