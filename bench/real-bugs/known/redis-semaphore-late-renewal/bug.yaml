library: redis-semaphore
report: https://github.com/swarthy/redis-semaphore/issues/175
bug: A renewal recreates an expired key, and the holder gets no signal.
causes: [continuity:silent-retake]
on: single
buggy: "5.3.0"
fixed: "5.3.1"
worker:
  sources: [redis-semaphore.mjs, ioredis-clients.mjs]
  package: redis-semaphore
  with:
    ioredis: "5.11.1"
