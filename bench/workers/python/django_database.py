"""What the programs for Django on PostgreSQL share."""
import os
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qsl, urlsplit

import django
from django.conf import settings
from django.core.signals import request_finished, request_started
from django.db import connection, transaction

ORDER = ["INSERT INTO orders DEFAULT VALUES", "INSERT INTO payments DEFAULT VALUES"]


def databases(**options):
    """Its connections are persistent. Without that, each request would find the new primary."""
    url = urlsplit(os.environ["DATABASE_URL"])
    default = {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": url.path[1:],
        "USER": url.username,
        "PASSWORD": url.password or "",
        "HOST": url.hostname,
        "PORT": url.port,
        "CONN_MAX_AGE": 600,
        "OPTIONS": {**dict(parse_qsl(url.query)), **options},
    }
    return {"default": default}


def request(statements):
    """Django closes its old connections on these two signals."""
    request_started.send(None)
    try:
        with transaction.atomic(), connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return cursor.description and cursor.fetchone()[0]
    finally:
        request_finished.send(None)


def start_django(databases, threads):
    """Returns a function that runs statements as one request. Each thread has its own connection."""
    settings.configure(DATABASES=databases)
    django.setup()
    executor = ThreadPoolExecutor(threads)
    return lambda *statements: executor.submit(request, statements).result()
