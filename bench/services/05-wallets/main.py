import asyncio
import logging
import os
from contextlib import asynccontextmanager, suppress
from typing import Annotated

import asyncpg
import uvicorn
from fastapi import FastAPI, Header, HTTPException
from pydantic import BaseModel, Field
from redis import RedisError, ReadOnlyError
from redis.asyncio import Redis
from redis.asyncio.retry import Retry
from redis.backoff import NoBackoff

log = logging.getLogger("wallets")
redis = Redis.from_url(
    os.environ["REDIS_URL"],
    socket_timeout=1,
    socket_connect_timeout=1,
    retry=Retry(NoBackoff(), 1),
    retry_on_error=[ReadOnlyError],
)


@asynccontextmanager
async def lifespan(app):
    app.state.pool = await asyncpg.create_pool(os.environ["DATABASE_URL"], min_size=0, max_size=10, timeout=3)
    yield
    app.state.pool.terminate()


app = FastAPI(lifespan=lifespan)


class Debit(BaseModel):
    amount: int = Field(gt=0, le=100_000)


@asynccontextmanager
async def transaction():
    async with app.state.pool.acquire(timeout=3) as db:
        try:
            async with asyncio.timeout(3):
                await db.execute("BEGIN")
                yield db
                await db.execute("COMMIT")
        except BaseException:
            # Closing the connection rolls back without waiting for the server.
            with suppress(asyncpg.InterfaceError):
                db.terminate()
            raise


async def book(wallet, reference, amount):
    async with transaction() as db:
        balance = await db.fetchval("SELECT balance FROM wallets WHERE id = $1 FOR UPDATE", wallet)
        earlier = await db.fetchval(
            "SELECT balance_after FROM ledger WHERE wallet_id = $1 AND reference = $2", wallet, reference
        )
        if earlier is not None:
            return earlier
        if balance is None or balance < amount:
            return None
        await db.execute("UPDATE wallets SET balance = $2 WHERE id = $1", wallet, balance - amount)
        await db.execute("INSERT INTO ledger VALUES ($1, $2, $3, $4)", wallet, reference, -amount, balance - amount)
        return balance - amount


@app.post("/wallets/{wallet}/debits", status_code=201)
async def debit(wallet: str, body: Debit, idempotency_key: Annotated[str, Header()]):
    # Requests for a busy wallet wait here, so that they do not use up the database's connections.
    lock = redis.lock(f"lock:wallet:{wallet}", timeout=5, sleep=0.02, blocking_timeout=2)
    try:
        if not await lock.acquire():
            raise TimeoutError("The wallet is busy.")
        try:
            balance = await book(wallet, idempotency_key, body.amount)
        finally:
            with suppress(RedisError):
                await lock.release()
    except (RedisError, OSError, asyncpg.PostgresError, asyncpg.InterfaceError) as error:
        log.warning("A debit failed: %r", error)
        raise HTTPException(503, "Please try again with the same key.") from error
    if balance is None:
        raise HTTPException(402, "The wallet cannot cover this amount.")
    return {"reference": idempotency_key, "balance": balance}


if __name__ == "__main__":
    uvicorn.run(app, host="127.0.0.1", port=int(os.environ["PORT"]), log_level="warning")
