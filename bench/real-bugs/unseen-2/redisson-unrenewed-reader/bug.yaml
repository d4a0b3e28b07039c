library: Redisson
report: https://github.com/redisson/redisson/issues/1604
bug: The watchdog does not renew a reader's own key, so after long work one reader's release frees the lock of all readers.
causes: [release:foreign-delete, continuity:stopped-renewing, continuity:needless-loss]
on: single
buggy: "3.8.0"
fixed: "3.8.1"
options: [--read-write]
worker:
  sources: [RedissonReadWriteWorker.java, RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
  runtime: java-11
