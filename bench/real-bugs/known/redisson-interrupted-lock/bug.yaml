library: Redisson
report: https://github.com/redisson/redisson/issues/1593
bug: An interrupt makes `lock()` return without the lock.
causes: [grant:no-grant]
on: single
buggy: "3.10.5"
fixed: "3.10.6"
worker:
  sources: [RedissonThreadsWorker.java, RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
  runtime: java-11
