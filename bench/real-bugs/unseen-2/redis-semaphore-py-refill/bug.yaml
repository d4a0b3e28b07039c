library: redis-semaphore (PyPI)
report: https://github.com/bluele/redis-semaphore/pull/3
bug: A process that starts deletes the record of all holders, and frees their permits.
causes: [release:foreign-delete, release:foreign-overwrite]
on: single
buggy: "0.1.0"
fixed: "0.2.2"
options: [--permits, "2"]
worker:
  sources: [redis_semaphore_worker.py]
  package: redis-semaphore
  with:
    redis: "4.5.1"
