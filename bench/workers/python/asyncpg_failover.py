"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import asyncio
import contextlib
import os
import sys

import asyncpg
from async_order_service import serve_async

url = os.environ["DATABASE_URL"]


async def connect(variant):
    match variant:
        case "address-defaults":
            pool = await asyncpg.create_pool(url)
            return pool.acquire
        case "address-settings":
            pool = await asyncpg.create_pool(url, timeout=3)

            @contextlib.asynccontextmanager
            async def acquire():
                connection = await pool.acquire()
                loop = asyncio.get_running_loop()
                timer = loop.call_later(3, connection.terminate)
                try:
                    yield connection
                except asyncpg.ReadOnlySQLTransactionError:
                    await pool.expire_connections()
                    raise
                finally:
                    timer.cancel()
                    await pool.release(connection, timeout=3)
            return acquire


async def main():
    acquire = await connect(sys.argv[1])

    async def store_order():
        async with acquire() as connection, connection.transaction():
            await connection.execute("INSERT INTO orders DEFAULT VALUES")
            await connection.execute("INSERT INTO payments DEFAULT VALUES")

    async def poll():
        async with acquire() as connection:
            await connection.fetchval("SELECT max(id) FROM payments")

    await serve_async(store_order, poll)


asyncio.run(main())
