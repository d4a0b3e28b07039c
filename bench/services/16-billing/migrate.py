import asyncio
import os
from pathlib import Path

import asyncpg


async def main():
    conn = await asyncpg.connect(os.environ["DATABASE_URL"])
    await conn.execute(Path(__file__).with_name("schema.sql").read_text())
    await conn.close()


asyncio.run(main())
