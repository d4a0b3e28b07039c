library: kazoo
report: https://github.com/python-zk/kazoo/pull/170
bug: A waiter does not set its watch again after a reconnect, and blocks the queue.
causes: [liveness:lost-wake-up]
on: zookeeper
buggy: "1.3.1"
fixed: "2.0"
variants: [listening]
worker:
  sources: [kazoo_worker.py]
  package: kazoo
  with:
    six: "1.17.0"
    zope.interface: "5.5.2"
  runtime: python-3.6
