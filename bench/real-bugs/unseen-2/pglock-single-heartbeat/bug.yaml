library: pglock
report: https://github.com/cirello-io/pglock/commit/0759a5f
bug: A successful heartbeat returns an error, so the renewal ends after the first one.
causes: [continuity:stopped-renewing, continuity:needless-loss]
on: postgresql-single
buggy: "v1.2.0"
fixed: "v1.16.1"
# The fix came with v1.2.1.
options:
  - --setup
  - psql -c 'CREATE TABLE locks (name VARCHAR(255) PRIMARY KEY, record_version_number BIGINT, data BYTEA, owner VARCHAR(255)); CREATE SEQUENCE locks_rvn'
worker:
  sources: [pglock.go]
  package: cirello.io/pglock
  with:
    github.com/lib/pq: "v1.10.9"
