import asyncio
import os

import asyncpg


async def main():
    db = await asyncpg.connect(os.environ["DATABASE_URL"])
    await db.execute("""
        CREATE TABLE wallets (id text PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0));
        CREATE TABLE ledger (
            wallet_id text NOT NULL REFERENCES wallets, reference text NOT NULL,
            amount bigint NOT NULL, balance_after bigint NOT NULL,
            booked_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (wallet_id, reference));
        INSERT INTO wallets VALUES ('acme', 100000000);
    """)
    await db.close()


asyncio.run(main())
