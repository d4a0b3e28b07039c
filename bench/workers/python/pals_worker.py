"""PALs: an advisory lock on a connection from SQLAlchemy's pool."""
import os

import pals
from protocol import KEY, serve, work

locker = pals.Locker("bench", os.environ["DATABASE_URL"].replace("postgresql:", "postgresql+psycopg:"))


def turn():
    with locker.lock(KEY):
        work()


serve(turn)
