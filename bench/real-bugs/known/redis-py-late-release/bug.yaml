library: redis-py
report: https://github.com/redis/redis-py/issues/415
bug: A reversed comparison lets a late release delete the next holder's key.
causes: [release:foreign-delete]
on: single
buggy: "2.9.1"
fixed: "2.10.0"
worker:
  sources: [redis_py_worker.py, redis_client.py]
  package: redis
  runtime: python-3.6
