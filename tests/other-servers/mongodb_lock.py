"""A lease in one MongoDB document, which its holder renews. MONGODB_URI sets the write concern: w=1 or w=majority."""
import os
import select
import sys
import time
import uuid

import pymongo
from pymongo.errors import DuplicateKeyError, PyMongoError

KEY = os.environ["LOCK_KEY"]
LEASE = int(os.environ["LOCK_TTL_MS"]) / 1000
ME = uuid.uuid4().hex
locks = pymongo.MongoClient(os.environ["MONGODB_URI"], timeoutMS=1000).shop.locks


def acquire():
    """Returns the end of the lease, or None if another has the lock."""
    while True:
        now = time.time()
        # A write that has timed out may have been applied, so our own name counts as free.
        free = {"_id": KEY, "$or": [{"until": {"$lt": now}}, {"owner": ME}]}
        try:
            locks.update_one(free, {"$set": {"owner": ME, "until": now + LEASE}}, upsert=True)
            return now + LEASE
        except DuplicateKeyError:
            return None
        except PyMongoError:
            time.sleep(0.1)


def end_lease_at(until):
    mine = {"_id": KEY, "owner": ME, "until": {"$gt": time.time()}}
    try:
        return locks.update_one(mine, {"$set": {"until": until}}).matched_count == 1
    except PyMongoError:
        return False


def work(until):
    """Works until a line comes, or the lease might end before the next renewal."""
    while not select.select([sys.stdin], [], [], 0.5)[0]:
        now = time.time()
        if end_lease_at(now + LEASE):
            until = now + LEASE
        elif time.time() + 2 > until:
            print("lost", KEY, "not renewed in time")
            break
    input()


while True:
    input(f"try {KEY}\n")
    if until := acquire():
        print("enter", KEY)
        work(until)
        end_lease_at(0)
