library: redis-py
report: https://github.com/redis/redis-py/issues/818
bug: The key gets its expiry in a second request, so a crash can leave it for ever.
causes: [residue:no-expiry]
on: single
buggy: "2.10.6"
fixed: "3.0.0"
worker:
  sources: [redis_py_class_worker.py, redis_client.py]
  package: redis
  runtime: python-3.6
