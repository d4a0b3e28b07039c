"""A session that takes a connection from the pool for each transaction."""

from sqlalchemy.ext.asyncio import AsyncSession


def open_session(engine):
    return AsyncSession(engine)
