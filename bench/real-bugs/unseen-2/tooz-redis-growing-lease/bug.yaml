library: tooz
report: https://github.com/openstack/tooz/commit/20bda6e
bug: Each heartbeat adds a whole lease to the time that is left.
causes: [residue:growing-lease]
on: single
buggy: "2.0.0"
fixed: "2.1.0"
worker:
  sources: [tooz_worker.py]
  package: tooz
  with:
    redis: "3.5.3"
    oslo.utils: "4.13.0"
    oslo.serialization: "4.3.0"
    tenacity: "6.3.1"
