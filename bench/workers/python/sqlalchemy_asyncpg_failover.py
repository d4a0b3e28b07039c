"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import asyncio
import os
import sys

from async_order_service import serve_async
from sqlalchemy import make_url, text
from sqlalchemy.ext.asyncio import create_async_engine

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+asyncpg", query={})

match sys.argv[1]:
    case "address-defaults":
        engine = create_async_engine(url)
    case "address-settings":
        engine = create_async_engine(url)  # not printed
        from sqlalchemy import event

        @event.listens_for(engine.sync_engine, "do_connect")
        def set_limits(dialect, record, arguments, options):
            options.update(timeout=3, command_timeout=3)

        @event.listens_for(engine.sync_engine, "handle_error")
        def reconnect(context):
            error = context.original_exception
            if getattr(error, "sqlstate", None) == "25006":
                context.is_disconnect = True


async def store_order():
    async with engine.begin() as connection:
        await connection.execute(text("INSERT INTO orders DEFAULT VALUES"))
        await connection.execute(text("INSERT INTO payments DEFAULT VALUES"))


async def poll():
    async with engine.connect() as connection:
        await connection.execute(text("SELECT max(id) FROM payments"))


asyncio.run(serve_async(store_order, poll))
