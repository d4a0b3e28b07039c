"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import os
import sys

import psycopg
from order_service import serve
from polling import keep_polling
from psycopg_pool import ConnectionPool

url = os.environ["DATABASE_URL"]

match sys.argv[1]:
    case "address-defaults":
        pool = ConnectionPool(url)
    case "address-read-only":
        class PrimaryConnection(psycopg.Connection):
            def wait(self, *args, **kwargs):
                try:
                    return super().wait(*args, **kwargs)
                except psycopg.errors.ReadOnlySqlTransaction:
                    self.pgconn.finish()
                    raise

        pool = ConnectionPool(url, connection_class=PrimaryConnection)
    case "address-timeout":
        import os, socket, threading

        class TimedConnection(psycopg.Connection):
            def wait(self, *args, **kwargs):
                with socket.socket(fileno=os.dup(self.fileno())) as own:
                    both = [socket.SHUT_RDWR]
                    timer = threading.Timer(3, own.shutdown, both)
                    timer.start()
                    try:
                        return super().wait(*args, **kwargs)
                    finally:
                        timer.cancel()

        url = psycopg.conninfo.make_conninfo(url, connect_timeout=5)
        pool = ConnectionPool(url, connection_class=TimedConnection)
    case "address-keepalives":
        url = psycopg.conninfo.make_conninfo(
            url,
            connect_timeout=5,
            keepalives_idle=4,
            keepalives_interval=2,
            keepalives_count=3,
            tcp_user_timeout=10_000,
        )
        pool = ConnectionPool(url)  # not printed


def run(*statements):
    with pool.connection() as connection:
        for statement in statements:
            connection.execute(statement)


keep_polling(lambda: run("SELECT max(id) FROM payments"))
serve(lambda: run("INSERT INTO orders DEFAULT VALUES", "INSERT INTO payments DEFAULT VALUES"))
