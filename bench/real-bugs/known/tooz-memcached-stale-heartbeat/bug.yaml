library: tooz
report: https://github.com/openstack/tooz/commit/6b2216e
bug: The heartbeat outlives a failed release, and renews the keys of later holders.
causes: [residue:kept-alive]
on: memcached
buggy: "2.11.1"
fixed: "3.0.0"
worker:
  sources: [tooz_worker.py]
  package: tooz
  with:
    pymemcache: "3.5.2"
    oslo.utils: "4.13.0"
    oslo.serialization: "4.3.0"
    tenacity: "6.3.1"
