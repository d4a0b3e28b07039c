"""A project that has pasted our lines for asyncpg, for the checks on a healthy server."""
import asyncio
import contextlib
import os
import sys

import asyncpg
from healthy_service import serve_coroutines

url = os.environ["DATABASE_URL"]


async def connect(variant):
    match variant:
        case "address-defaults":
            pool = await asyncpg.create_pool(url)
            return pool.acquire
        case "address-settings":
            # paste
            return acquire


async def main():
    acquire = await connect(sys.argv[1])

    async def run(statements):
        async with acquire() as connection:
            await connection.execute(statements)

    async def listen():
        news = asyncio.Queue()
        async with acquire() as connection:
            connection.add_termination_listener(lambda _: news.put_nowait(False))
            await connection.add_listener("events", lambda *_: news.put_nowait(True))
            if not await news.get():
                raise ConnectionError("the connection was closed")

    await serve_coroutines(
        orders=lambda: run("INSERT INTO orders DEFAULT VALUES; INSERT INTO payments DEFAULT VALUES"),
        listen=listen,
        block=lambda: run("SELECT pg_advisory_xact_lock(1)"),
    )


asyncio.run(main())
