library: kazoo
report: https://github.com/python-zk/kazoo/issues/649
bug: A reader also waits for a writer behind it in the queue, which waits for the reader.
causes: [liveness:deadlock]
on: zookeeper-single
buggy: "2.8.0"
fixed: "2.9.0"
options: [--read-write]
worker:
  sources: [kazoo_shared_worker.py]
  package: kazoo
  with:
    six: "1.17.0"
