import asyncio
from contextlib import asynccontextmanager
from typing import Annotated

from fastapi import FastAPI, Header
from pydantic import BaseModel, PositiveInt

import invoicing
from database import db


@asynccontextmanager
async def lifespan(app):
    await db.open()
    task = asyncio.create_task(invoicing.run_forever())
    yield
    task.cancel()
    db.pool.terminate()


app = FastAPI(lifespan=lifespan)


class Account(BaseModel):
    name: str


class Usage(BaseModel):
    units: PositiveInt


class Payment(BaseModel):
    cents: PositiveInt


@app.get("/health")
async def health():
    return {"ok": True}


@app.post("/accounts", status_code=201)
async def create_account(account: Account):
    async with db.transaction() as conn:
        account_id = await conn.fetchval(
            "INSERT INTO accounts (name) VALUES ($1) RETURNING id", account.name
        )
    return {"id": account_id}


@app.post("/accounts/{account_id}/usage", status_code=201)
async def record_usage(account_id: int, usage: Usage):
    async with db.transaction() as conn:
        usage_id = await conn.fetchval(
            "INSERT INTO usage_records (account_id, units) VALUES ($1, $2) RETURNING id",
            account_id,
            usage.units,
        )
    return {"id": usage_id}


@app.post("/accounts/{account_id}/payments", status_code=201)
async def record_payment(
    account_id: int, payment: Payment, idempotency_key: Annotated[str, Header()]
):
    async with db.transaction() as conn:
        created = await conn.fetchval(
            """INSERT INTO payments (account_id, cents, idempotency_key)
               VALUES ($1, $2, $3) ON CONFLICT DO NOTHING RETURNING id""",
            account_id,
            payment.cents,
            idempotency_key,
        )
        if created:
            await conn.execute(
                "UPDATE accounts SET owed_cents = owed_cents - $2 WHERE id = $1",
                account_id,
                payment.cents,
            )
    return {"reference": idempotency_key}
