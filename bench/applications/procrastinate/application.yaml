title: Procrastinate 3.10.0
kind: a job with a lock
fix: no fix exists
install: python3 -m venv env && env/bin/pip install procrastinate==3.10.0 'psycopg[binary]==3.3.11'
run: >-
  --on postgresql --setup 'env/bin/python -m procrastinate --app jobs.app schema --apply'
  -- env/bin/python -m procrastinate --app jobs.app worker
mistake:
  what: no task retries stalled jobs
  question: holder-dies
