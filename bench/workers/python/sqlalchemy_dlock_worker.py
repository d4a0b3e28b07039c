"""sqlalchemy-dlock: an advisory lock on a connection from SQLAlchemy's pool, through psycopg2."""
import os

from protocol import KEY, serve, work
from sqlalchemy import create_engine
from sqlalchemy_dlock import create_sadlock

engine = create_engine(os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg2:"))


def turn():
    with engine.connect() as connection, create_sadlock(connection, KEY):
        work()


serve(turn)
