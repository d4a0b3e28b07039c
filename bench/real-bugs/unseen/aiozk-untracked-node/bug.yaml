library: aiozk
report: https://github.com/micro-fan/aiozk/pull/48
bug: An acquire that fails while the session is suspended leaves its node in the queue.
causes: [residue:abandoned-entry]
on: zookeeper-single
buggy: "0.20.0"
fixed: "0.21.0"
worker:
  sources: [aiozk_worker.py]
  package: aiozk
  runtime: python-3.7
