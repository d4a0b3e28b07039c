library: Redisson
report: https://github.com/redisson/redisson/issues/2515
bug: A client that has lost a lock once does not renew it in later holds.
causes: [continuity:stopped-renewing]
on: single
buggy: "3.12.0"
fixed: "3.12.1"
worker:
  sources: [RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
