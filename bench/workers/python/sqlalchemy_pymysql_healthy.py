"""A project that has pasted our lines for PyMySQL, for the checks on a healthy server."""
import sys

from healthy_service import discarded, serve_operations
from pymysql_engine import ORDER, run, url
from sqlalchemy import create_engine

engine = create_engine(url, connect_args={"init_command": "SET @owner = 'shop'"})

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-read-only":
        # paste
    case "address-timeout":
        # paste

serve_operations(
    orders=lambda: run(engine, *ORDER),
    block=lambda: run(engine, "DO GET_LOCK('news', 60)"),
    options=lambda: discarded(
        {"init_command": "shop"},
        {"init_command": run(engine, "SELECT @owner").scalar()},
    ),
)
