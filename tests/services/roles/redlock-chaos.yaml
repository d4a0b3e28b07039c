# The bicycle rental of stores.mjs. Add --env FORM=job-table for a form without bugs.
processes:
  web: node web.mjs
  worker: node worker.mjs
on: single
data: postgresql
setup: node migrate.mjs
request: POST /rentals
verify-sql:
  - SELECT bicycles + (SELECT count(*) FROM rentals) = 100 FROM stations
  - SELECT (SELECT count(*) FROM bills) = (SELECT count(*) FROM rentals)
