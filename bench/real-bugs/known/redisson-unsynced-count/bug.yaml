library: Redisson
report: https://github.com/redisson/redisson/issues/4822
bug: An acquire that fails for lack of replicas still raises the hold count in the key.
causes: [residue:failed-attempt]
on: sentinel
buggy: "3.19.3"
fixed: "3.20.0"
worker:
  sources: [RedissonWorker.java]
  package: org.redisson:redisson
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
