library: redis-semaphore
report: https://github.com/swarthy/redis-semaphore/commit/c98f535
bug: A renewal that the release overtakes signals a lost lock after the release.
causes: [residue:late-report]
on: single
buggy: "5.5.0"
fixed: "5.5.1"
worker:
  sources: [redis-semaphore-signals.mjs, ioredis-clients.mjs]
  package: redis-semaphore
  with:
    ioredis: "5.11.1"
