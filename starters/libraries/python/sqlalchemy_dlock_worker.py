"""Takes an advisory lock of PostgreSQL with sqlalchemy-dlock, on a connection from the pool.

Change the calls and their options to those of your own code.
"""
import os

from protocol import KEY, serve, work
from sqlalchemy import create_engine
from sqlalchemy_dlock import create_sadlock

engine = create_engine(os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg2:"))


def turn():
    with engine.connect() as connection, create_sadlock(connection, KEY):
        work()


serve(turn)
