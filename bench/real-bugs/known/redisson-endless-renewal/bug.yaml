library: Redisson
report: https://github.com/redisson/redisson/issues/1602
bug: The watchdog keeps renewing after `unlock()` has failed.
causes: [residue:still-renewed]
on: single
buggy: "3.8.0"
# The fix in 3.8.1 is incomplete.
fixed: "3.10.5"
worker:
  sources: [RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
  runtime: java-11
