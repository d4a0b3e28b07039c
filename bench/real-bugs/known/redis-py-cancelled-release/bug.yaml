library: redis-py (asyncio)
report: https://github.com/redis/redis-py/issues/3847
bug: A cancelled release drops the token, so it cannot be repeated.
causes: [residue:never-released]
on: single
buggy: "7.1.1"
fixed: "7.2.0"
worker:
  sources: [redis_py_asyncio_cancel.py]
  package: redis
