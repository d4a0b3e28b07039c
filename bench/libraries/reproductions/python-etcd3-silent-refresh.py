# python-etcd3: refresh() raises no error after the lease has expired and a rival has the lock.
#   pip install etcd3==0.12.0 protobuf==3.20.3 tenacity==6.1.0
#   python python-etcd3-silent-refresh.py 127.0.0.1 2379
import os
import sys

import etcd3

host, port = sys.argv[1:]
key = "orders-{}".format(os.getpid())
holder = etcd3.client(host, port).lock(key, ttl=2)
holder.acquire()

# The holder is paused until its lease has expired, and a rival takes the lock.
rival = etcd3.client(host, port).lock(key)
rival.acquire()

replies = holder.refresh()
print("expected: refresh() raises an error, since the rival has the lock:", rival.is_acquired())
print("observed: it returned normally, with a TTL of", replies[0].TTL)
