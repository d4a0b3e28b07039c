"""Takes an advisory lock of PostgreSQL with PALs, on a connection from SQLAlchemy's pool.

Change the calls and their options to those of your own code.
"""
import os

import pals
from protocol import KEY, serve, work

url = os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg2:")
locker = pals.Locker("lock-test", url)


def turn():
    with locker.lock(KEY):
        work()


serve(turn)
