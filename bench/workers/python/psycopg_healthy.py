"""A project that has pasted our lines for psycopg, for the checks on a healthy server."""
import os
import sys

import psycopg
from healthy_service import discarded, serve_operations
from psycopg_pool import ConnectionPool

url = psycopg.conninfo.make_conninfo(os.environ["DATABASE_URL"], options="-c work_mem=5MB")

match sys.argv[1]:
    case "address-defaults":
        pool = ConnectionPool(url)
    case "address-read-only":
        # paste
    case "address-timeout":
        # paste
    case "address-keepalives":
        # paste
        pool = ConnectionPool(url)

pool.resize(10)


def run(*statements):
    with pool.connection() as connection:
        return [connection.execute(statement) for statement in statements][-1]


def listen():
    with pool.connection() as connection:
        connection.execute("LISTEN events")
        connection.commit()
        next(connection.notifies())


serve_operations(
    orders=lambda: run("INSERT INTO orders DEFAULT VALUES", "INSERT INTO payments DEFAULT VALUES"),
    block=lambda: run("SELECT pg_advisory_xact_lock(1)"),
    listen=listen,
    options=lambda: discarded({"work_mem": "5MB"}, {"work_mem": run("SHOW work_mem").fetchone()[0]}),
)
