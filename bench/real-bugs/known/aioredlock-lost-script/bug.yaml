library: aioredlock
report: https://github.com/joanvila/aioredlock/commit/17f8865
bug: Every acquire fails once Redis has lost the cached scripts.
causes: [liveness:never-granted]
on: single
buggy: "0.2.1"
fixed: "0.3.0"
worker:
  sources: [aioredlock_worker.py]
  package: aioredlock
  with:
    aioredis: "1.2.0"
    attrs: "18.2.0"
    async-timeout: "4.0.2"
    hiredis: "2.0.0"
  runtime: python-3.6
