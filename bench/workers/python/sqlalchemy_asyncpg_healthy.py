"""A project that has pasted our lines for SQLAlchemy with asyncpg, for the checks on a healthy server."""
import asyncio
import os
import sys

from healthy_service import discarded, serve_coroutines
from sqlalchemy import make_url, text
from sqlalchemy.ext.asyncio import create_async_engine

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+asyncpg", query={})
own = {"server_settings": {"application_name": "shop"}}
engine = create_async_engine(url, isolation_level="REPEATABLE READ", connect_args=own)

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        # paste


async def run(*statements):
    async with engine.begin() as connection:
        return [await connection.execute(text(statement)) for statement in statements][-1]


async def options():
    level = (await run("SHOW transaction_isolation")).scalar()
    return discarded({"isolation_level": "repeatable read"}, {"isolation_level": level})


asyncio.run(
    serve_coroutines(
        orders=lambda: run(
            "INSERT INTO orders DEFAULT VALUES", "INSERT INTO payments DEFAULT VALUES"
        ),
        block=lambda: run("SELECT pg_advisory_xact_lock(1)"),
        options=options,
    )
)
