"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import sys

from django_database import ORDER, databases, start_django
from order_service import serve

DATABASES = databases()

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-read-only":
        if DATABASES["default"].get("CONN_MAX_AGE", 0) != 0:
            DATABASES["default"]["CONN_MAX_AGE"] = 10
    case "address-timeout":
        import os, psycopg, socket, sys, threading

        def timed_wait(self, *args, wait=psycopg.Connection.wait, **kwargs):
            with socket.socket(fileno=os.dup(self.fileno())) as own:
                timer = threading.Timer(3, own.shutdown, [socket.SHUT_RDWR])
                timer.start()
                try:
                    return wait(self, *args, **kwargs)
                finally:
                    timer.cancel()

        if "migrate" not in sys.argv:
            psycopg.Connection.wait = timed_wait
        DATABASES["default"].setdefault("OPTIONS", {}).update(
            connect_timeout=5,
        )
    case "address-keepalives":
        DATABASES["default"].setdefault("OPTIONS", {}).update(
            connect_timeout=5,
            keepalives_idle=4,
            keepalives_interval=2,
            keepalives_count=3,
            tcp_user_timeout=10_000,
        )

# One thread serves all requests, as in Gunicorn's default.
run = start_django(DATABASES, threads=1)
serve(lambda: run(*ORDER))
