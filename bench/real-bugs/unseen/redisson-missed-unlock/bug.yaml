library: Redisson
report: https://github.com/redisson/redisson/issues/5761
bug: An asynchronous waiter misses an unlock message that arrives just before it adds its listener.
causes: [liveness:lost-wake-up]
on: single
buggy: "3.27.2"
fixed: "3.28.0"
worker:
  sources: [RedissonAsyncWorker.java, RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
