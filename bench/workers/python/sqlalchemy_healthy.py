"""A project that has pasted our lines for SQLAlchemy, for the checks on a healthy server."""
import os
import sys
from importlib.util import find_spec

from healthy_service import discarded, serve_operations
from sqlalchemy import create_engine, make_url, text

driver = "psycopg" if find_spec("psycopg") else "psycopg2"
url = make_url(os.environ["DATABASE_URL"]).set(drivername=f"postgresql+{driver}")
engine = create_engine(url, isolation_level="REPEATABLE READ")

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        # paste


def run(*statements):
    with engine.begin() as connection:
        return [connection.execute(text(statement)) for statement in statements][-1]


serve_operations(
    orders=lambda: run("INSERT INTO orders DEFAULT VALUES", "INSERT INTO payments DEFAULT VALUES"),
    block=lambda: run("SELECT pg_advisory_xact_lock(1)"),
    options=lambda: discarded(
        {"isolation_level": "repeatable read"},
        {"isolation_level": run("SHOW transaction_isolation").scalar()},
    ),
)
