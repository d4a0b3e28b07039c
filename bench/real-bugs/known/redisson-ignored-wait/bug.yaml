library: Redisson
report: https://github.com/redisson/redisson/issues/3994
bug: The lock is granted although WAIT reports no replica.
causes: [grant:ignored-wait]
on: sentinel
buggy: "3.16.6"
fixed: "3.16.7"
worker:
  sources: [RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
