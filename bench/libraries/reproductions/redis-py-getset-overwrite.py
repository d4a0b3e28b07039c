# redis-py 2.9.1: a waiter that is refused overwrites the key of a new holder. No fault is needed.
#   pip install redis==2.9.1
#   python redis-py-getset-overwrite.py redis://127.0.0.1:6379
import os
import sys

import redis

key = "orders-{}".format(os.getpid())
others = redis.StrictRedis.from_url(sys.argv[1])
first, second = others.lock(key, timeout=60), others.lock(key, timeout=60)
first.acquire()


class Interleaved(redis.StrictRedis):
    """The lock passes from the first holder to the second around the waiter's GET."""

    def get(self, name):
        first.release()
        value = super().get(name)
        second.acquire()
        return value


granted = Interleaved.from_url(sys.argv[1]).lock(key, timeout=1).acquire(blocking=False)
lost = second.acquired_until - float(others.get(key))
print("expected: a refused waiter leaves the lease of the holder as it is")
print("observed: the waiter got the lock: {}; the lease ends {:.0f} s early".format(granted, lost))
