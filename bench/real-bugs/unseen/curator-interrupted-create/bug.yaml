library: Curator
report: https://github.com/apache/curator/issues/600
bug: An interrupt during the create request leaves the node in the queue.
causes: [residue:abandoned-entry]
on: zookeeper-single
buggy: "2.6.0"
fixed: "2.7.0"
worker:
  sources: [CuratorThreadsWorker.java, CuratorWorker.java]
  package: org.apache.curator:curator-recipes
  with:
    org.slf4j:slf4j-api: "1.7.36"
    org.slf4j:slf4j-simple: "1.7.36"
  runtime: java-11
