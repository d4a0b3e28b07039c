"""A Flask shop with PostgreSQL's advisory locks. With MISTAKE=1 it derives the lock's number from hash(), which differs in each process."""
import logging
import os
import time

import psycopg
from flask import Flask

logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s [%(threadName)s] %(message)s")
app = Flask(__name__)


@app.post("/orders/<int:order_id>/ship")
def ship(order_id):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        number = hash(f"order:{order_id}") if os.environ.get("MISTAKE") else order_id
        connection.execute("select pg_advisory_lock(%s)", [number])
        app.logger.info("acquired lock order:%s", order_id)
        time.sleep(0.4)
        app.logger.info("releasing lock order:%s", order_id)
    return {"shipped": order_id}
