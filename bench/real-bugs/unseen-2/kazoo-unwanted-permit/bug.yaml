library: kazoo
report: https://github.com/python-zk/kazoo/issues/213
bug: A refused attempt on a semaphore leaves a watch, which later takes a permit that no holder uses.
causes: [residue:abandoned-entry]
on: zookeeper-single
buggy: "2.1"
fixed: "2.2.1"
options: [--permits, "2"]
variants: [semaphore]
worker:
  sources: [kazoo_shared_worker.py]
  package: kazoo
  with:
    six: "1.17.0"
  runtime: python-3.6
