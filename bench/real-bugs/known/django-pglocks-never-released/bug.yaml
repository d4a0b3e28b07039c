library: django-pglocks
report: https://github.com/Xof/django-pglocks/pull/3
bug: The end of the `with` block does not release the advisory lock.
causes: [residue:never-released, residue:kept-by-connection, residue:still-held]
on: postgresql-single
buggy: "1.0.1"
fixed: "1.0.2"
worker:
  sources: [django_pglocks_worker.py]
  package: django-pglocks
  with:
    django: "2.2.28"
    psycopg2-binary: "2.9.10"
