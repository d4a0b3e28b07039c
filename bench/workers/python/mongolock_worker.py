"""mongolock's MongoLock, renewed with touch(). `expire` passes the lease to touch(), as 1.3.3 requires."""
import os

import mongolock
import pymongo
from protocol import KEY, LEASE, VARIANTS, renewing, serve, work

OWNER = os.environ["CONTENDER"]
locks = mongolock.MongoLock(client=pymongo.MongoClient(os.environ["MONGODB_URI"]))


def renew():
    locks.touch(KEY, OWNER, *([LEASE] if "expire" in VARIANTS else []))


def turn():
    with locks(KEY, OWNER, expire=LEASE, timeout=10), renewing(renew):
        work()


serve(turn)
