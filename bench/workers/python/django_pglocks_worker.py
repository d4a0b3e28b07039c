"""django-pglocks' advisory_lock, on a persistent connection. Each turn ends as a request does."""
import builtins
import os
import zlib

import django.conf
import django.db
from django.core.signals import request_finished
from django_pglocks import advisory_lock
from protocol import KEY, serve, work

# 1.0.1 checks its argument against this type of Python 2.
builtins.long = int


def turn():
    try:
        with advisory_lock(zlib.crc32(KEY.encode())):
            work()
    finally:
        request_finished.send(None)


# libpq reads the address and the user from PGHOST and its like.
database = {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"], "CONN_MAX_AGE": None}
django.conf.settings.configure(DATABASES={"default": database})
serve(turn)
