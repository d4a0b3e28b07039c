import os
from contextlib import asynccontextmanager, suppress

import asyncpg


class Database:
    async def open(self):
        self.pool = await asyncpg.create_pool(
            os.environ["DATABASE_URL"],
            min_size=0,
            max_size=5,
            timeout=2,
            command_timeout=3,
            server_settings={"idle_in_transaction_session_timeout": "5s"},
        )

    @asynccontextmanager
    async def transaction(self):
        conn = await self.pool.acquire(timeout=3)
        try:
            await conn.execute("BEGIN READ WRITE")
            yield conn
            await conn.execute("COMMIT")
        except BaseException:
            with suppress(asyncpg.InterfaceError):
                conn.terminate()
            raise
        finally:
            with suppress(Exception):
                await self.pool.release(conn, timeout=2)


db = Database()
