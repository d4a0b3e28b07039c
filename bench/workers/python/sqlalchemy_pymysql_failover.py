"""A web service that stores orders. bench/failover-clients publishes the lines of each case."""
import sys

from order_service import serve
from polling import keep_polling
from pymysql_engine import ORDER, run, url
from sqlalchemy import create_engine

engine = create_engine(url)

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-read-only":
        from sqlalchemy import event

        @event.listens_for(engine, "handle_error")
        def reconnect_if_read_only(context):
            if context.original_exception.args[:1] in [(1290,), (1836,)]:
                context.is_disconnect = True
    case "address-timeout":
        from sqlalchemy import event

        @event.listens_for(engine, "do_connect")
        def set_timeouts(dialect, record, arguments, options):
            options.update(read_timeout=3, write_timeout=3)

keep_polling(lambda: run(engine, "SELECT max(id) FROM payments"))
serve(lambda: run(engine, *ORDER))
