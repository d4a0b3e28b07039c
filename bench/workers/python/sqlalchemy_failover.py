"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import os
import sys

from order_service import serve
from sqlalchemy import create_engine, make_url, text

url = make_url(os.environ["DATABASE_URL"]).set(drivername="postgresql+psycopg")

match sys.argv[1]:
    case "address-defaults":
        engine = create_engine(url)
    case "address-settings":
        from sqlalchemy import event

        engine = create_engine(url, connect_args={"connect_timeout": 3})

        @event.listens_for(engine, "handle_error")
        def reconnect_if_read_only(context):
            error = context.original_exception
            if getattr(error, "sqlstate", None) == "25006":
                context.is_disconnect = True


def store_order():
    with engine.begin() as connection:
        connection.execute(text("INSERT INTO orders DEFAULT VALUES"))
        connection.execute(text("INSERT INTO payments DEFAULT VALUES"))


serve(store_order)
