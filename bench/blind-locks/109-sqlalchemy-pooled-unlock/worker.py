"""An advisory lock that is taken through a SQLAlchemy session, around work that commits."""

import asyncio
import os
import zlib

from sqlalchemy import func, make_url, select
from sqlalchemy.ext.asyncio import create_async_engine

from sessions import open_session

key = os.environ["LOCK_KEY"]
lock_id = zlib.crc32(key.encode()) >> 1
url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+asyncpg", query={})
engine = create_async_engine(url)


async def tell_test(message):
    print(message, flush=True)
    await asyncio.to_thread(input)


async def main():
    # A service that has served two requests at once has two connections in its pool.
    async with engine.connect(), engine.connect():
        pass
    while True:  # an error ends the program, and with it its locks
        await tell_test(f"try {key}")
        async with open_session(engine) as session:
            while not await session.scalar(select(func.pg_try_advisory_lock(lock_id))):
                await asyncio.sleep(0.1)
            await tell_test(f"enter {key}")
            await session.commit()  # the work is saved under the lock
            await session.execute(select(func.pg_advisory_unlock(lock_id)))
            await session.commit()


asyncio.run(main())
