"""A recurring job that takes an advisory lock inside its transaction. With `outside`, the lock surrounds the transaction."""
import os
import sys
import time

import dj_database_url
from django.conf import settings
from django.db import connection, transaction
from django_pglocks import advisory_lock
from work_address import work

settings.configure(DATABASES={"default": dj_database_url.parse(os.environ["DATABASE_URL"], conn_max_age=None)})
if "setup" in sys.argv:
    connection.cursor().execute("CREATE TABLE reports (sent timestamptz)")
    sys.exit()

while True:
    outer, inner = transaction.atomic(), advisory_lock("report")
    if "outside" in sys.argv:
        outer, inner = inner, outer
    try:
        with outer, inner:
            work("report")
            connection.cursor().execute("INSERT INTO reports VALUES (now())")
    except Exception as error:
        print(repr(error), flush=True)
    connection.close_if_unusable_or_obsolete()
    time.sleep(0.3)
