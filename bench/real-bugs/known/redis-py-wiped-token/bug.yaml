library: redis-py (asyncio)
report: https://github.com/redis/redis-py/pull/4258
bug: A slow release clears the token of the next task that uses the same Lock.
causes: [residue:never-released]
on: single
buggy: "8.1.0"
fixed: "8.2.0"
worker:
  sources: [redis_py_asyncio_tasks.py]
  package: redis
