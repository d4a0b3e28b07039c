"""Uses each part of PostgreSQL's protocol through psycopg, for bench/postgres-drivers.ts."""
import os
import threading
from contextlib import suppress

import psycopg

with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
    db.execute("listen news; notify news, 'secret'")
    for number in range(8):
        db.execute("insert into items values (%s, %s)", [number, "secret" * 50_000], binary=True)
    with suppress(psycopg.errors.UniqueViolation), db.pipeline():
        for number in [10, 1, 11]:
            db.execute("insert into items (id) values (%s)", [number])
    with db.transaction(), db.cursor("pages") as pages:
        pages.execute("select * from items").fetchmany(2)
    with db.cursor().copy("copy items from stdin") as copy:
        copy.write_row((20, "secret"))
    threading.Timer(1, db.cancel).start()
    with suppress(psycopg.errors.QueryCanceled):
        db.execute("select pg_sleep(60)")
    db.execute("delete from items where id < %s", [3])
