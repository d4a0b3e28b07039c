library: redis-py
report: https://github.com/redis/redis-py/pull/1031
bug: The release lacks MULTI, so its DEL can hit the next holder's key.
causes: [release:foreign-delete]
on: single
buggy: "2.10.6"
fixed: "3.0.0"
worker:
  sources: [redis_py_class_worker.py, redis_client.py]
  package: redis
  runtime: python-3.6
