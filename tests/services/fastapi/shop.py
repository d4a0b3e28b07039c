"""A FastAPI shop. Threads reconcile open orders, and a request ships one. With MISTAKE=1 it deletes the lock's key without checking its owner."""
import contextlib
import logging
import os
import random
import threading
import time

import redis
from fastapi import FastAPI

logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s [%(threadName)s] %(name)s: %(message)s")
log = logging.getLogger("shop")
client = redis.Redis.from_url(os.environ["REDIS_URL"])


def ship(order_id):
    key = f"order:{order_id}"
    lock = client.lock(key, timeout=3, sleep=0.05)
    lock.acquire()
    log.info("acquired lock %s", key)
    try:
        time.sleep(0.2)
    finally:
        log.info("releasing lock %s", key)
        if os.environ.get("MISTAKE"):
            client.delete(key)
        else:
            lock.release()
    client.set(f"cache:order:{order_id}", "shipped", ex=60)
    client.incr("shipments")


def reconcile():
    while True:
        try:
            ship(random.randint(1, 10))
        except redis.RedisError as error:
            log.warning("reconcile failed: %r", error)
            time.sleep(0.2)


@contextlib.asynccontextmanager
async def lifespan(app):
    for number in range(2):
        threading.Thread(target=reconcile, name=f"reconcile-{number}", daemon=True).start()
    yield


app = FastAPI(lifespan=lifespan)


@app.post("/orders/{order_id}/ship")
def ship_order(order_id: int):
    ship(order_id)
    return {"shipped": order_id}
