import asyncio
import logging
import os

from redis.asyncio import Redis
from redis.asyncio.retry import Retry
from redis.backoff import NoBackoff

from database import db

log = logging.getLogger(__name__)
redis = Redis.from_url(
    os.environ["REDIS_URL"],
    socket_timeout=2,
    socket_connect_timeout=2,
    retry=Retry(NoBackoff(), 0),
)
CENTS_PER_UNIT = 4


async def bill_usage():
    async with db.transaction() as conn:
        records = await conn.fetch(
            "SELECT * FROM usage_records WHERE NOT billed ORDER BY id LIMIT 200"
        )
    for record in records:
        cents = record["units"] * CENTS_PER_UNIT
        async with db.transaction() as conn:
            await conn.execute(
                "INSERT INTO invoice_lines (usage_id, cents) VALUES ($1, $2)",
                record["id"],
                cents,
            )
            await conn.execute(
                "UPDATE accounts SET owed_cents = owed_cents + $2 WHERE id = $1",
                record["account_id"],
                cents,
            )
            await conn.execute(
                "UPDATE usage_records SET billed = true WHERE id = $1", record["id"]
            )


async def run_forever():
    """Every instance runs this loop, and the lock picks one for each round."""
    while True:
        await asyncio.sleep(2)
        try:
            lock = redis.lock("lock:invoicing", timeout=15)
            if await lock.acquire(blocking=False):
                try:
                    await bill_usage()
                finally:
                    await lock.release()
        except Exception as error:
            log.warning("invoicing failed: %r", error)
            await redis.connection_pool.disconnect()
