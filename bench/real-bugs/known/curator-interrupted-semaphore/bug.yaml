library: Curator
report: https://github.com/apache/curator/issues/982
bug: An interrupted waiter of a semaphore keeps its node, which uses up a permit.
causes: [residue:abandoned-entry]
on: zookeeper-single
buggy: "4.0.1"
# The fix came with 4.1.0.
fixed: "5.7.1"
options: [--permits, "2"]
worker:
  sources: [CuratorSemaphoreWorker.java]
  package: org.apache.curator:curator-recipes
  with:
    org.apache.zookeeper:zookeeper: "3.5.9"
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
