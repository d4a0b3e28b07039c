library: python-redis-lock
report: https://github.com/ionelmc/python-redis-lock/issues/71
bug: A release just before the BLPOP of a waiter does not wake it.
causes: [liveness:lost-wake-up]
on: single
buggy: "3.3.1"
fixed: "3.4.0"
variants: [renewing]
worker:
  sources: [python_redis_lock_worker.py, redis_client.py]
  package: python-redis-lock
  with:
    redis: "3.5.3"
