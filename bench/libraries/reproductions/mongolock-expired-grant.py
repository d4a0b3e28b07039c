# mongolock: a waiter gets a lock whose lease counts from the start of its wait. No fault is needed.
#   pip install mongolock==1.3.2 pymongo==3.13.0
#   python mongolock-expired-grant.py mongodb://127.0.0.1:27017
import os
import sys
import threading

from mongolock import MongoLock

locks = MongoLock(sys.argv[1])
key = "orders-{}".format(os.getpid())

# The first holder keeps the lock for longer than the lease that the waiter asks for.
locks.lock(key, "first", expire=60)
threading.Timer(3, locks.release, [key, "first"]).start()
waiter = locks.lock(key, "waiter", timeout=10, expire=2)
third = locks.lock(key, "third", expire=2)

print("expected: the waiter gets the lock for 2 s, and a third client is refused at once after that")
print("observed: the waiter got it: {}; the third client got it: {}".format(waiter, third))
