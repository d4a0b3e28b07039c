library: sherlock
report: https://github.com/py-sherlock/sherlock/issues/66
bug: A renewal deletes the key, and returns true.
causes: [continuity:early-release]
on: single
buggy: "0.4.0"
fixed: "0.4.1"
worker:
  sources: [sherlock_worker.py]
  package: sherlock
  with:
    redis: "4.5.1"
