"""A session that keeps one connection through all its transactions."""

from contextlib import asynccontextmanager

from sqlalchemy.ext.asyncio import AsyncSession


@asynccontextmanager
async def open_session(engine):
    async with engine.connect() as connection, AsyncSession(connection) as session:
        yield session
