"""A project that has pasted our lines for Django, for the checks on a healthy server."""
import sys

from django_database import ORDER, databases, start_django
from healthy_service import discarded, serve_operations

DATABASES = databases(options="-c work_mem=5MB")

match sys.argv[1]:
    case "address-defaults":
        pass
    case "address-read-only":
        # paste
    case "address-timeout":
        # paste
    case "address-keepalives":
        # paste

run = start_django(DATABASES, threads=10)
serve_operations(
    orders=lambda: run(*ORDER),
    block=lambda: run("SELECT pg_advisory_xact_lock(1)"),
    options=lambda: discarded({"work_mem": "5MB"}, {"work_mem": run("SHOW work_mem")}),
)
