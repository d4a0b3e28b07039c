"""kazoo's ReadLock and WriteLock, with a state listener. `semaphore` selects its Semaphore, asked without blocking."""
import os

from kazoo.client import KazooClient, KazooState
from protocol import IS_READER, KEY, LEASE, VARIANTS, lost, serve, work


def on_state(state):
    if state != KazooState.CONNECTED:
        lost(state)


def read_or_write():
    recipe = client.ReadLock if IS_READER else client.WriteLock
    with recipe("/" + KEY, os.environ["CONTENDER"]):
        work(shared=IS_READER)


def use_permit():
    semaphore = client.Semaphore("/" + KEY, os.environ["CONTENDER"], max_leases=int(os.environ["LOCK_PERMITS"]))
    if semaphore.acquire(blocking=False):
        work()
        semaphore.release()


client = KazooClient(hosts=os.environ["ZOOKEEPER_CONNECT"], timeout=LEASE)
client.add_listener(on_state)
client.start()
serve(use_permit if "semaphore" in VARIANTS else read_or_write)
