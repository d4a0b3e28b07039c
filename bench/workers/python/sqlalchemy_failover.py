"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import os
import sys
from importlib.util import find_spec

from order_service import serve
from sqlalchemy import create_engine, make_url, text

driver = "psycopg" if find_spec("psycopg") else "psycopg2"
url = make_url(os.environ["DATABASE_URL"]).set(drivername=f"postgresql+{driver}")
engine = create_engine(url)

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-settings":
        from sqlalchemy import event

        @event.listens_for(engine, "handle_error")
        def reconnect_if_read_only(context):
            details = getattr(context.original_exception, "diag", None)
            if getattr(details, "sqlstate", None) == "25006":
                context.is_disconnect = True


def store_order():
    with engine.begin() as connection:
        connection.execute(text("INSERT INTO orders DEFAULT VALUES"))
        connection.execute(text("INSERT INTO payments DEFAULT VALUES"))


serve(store_order)
