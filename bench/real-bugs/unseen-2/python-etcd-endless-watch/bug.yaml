library: python-etcd
report: https://github.com/jplana/python-etcd/issues/181
bug: A waiter whose own key has expired swallows the error, and watches a deleted key for ever.
causes: [liveness:lost-wake-up, liveness]
on: etcd-v2
buggy: "0.4.3"
fixed: "0.4.5"
worker:
  sources: [python_etcd_worker.py]
  package: python-etcd
  with:
    urllib3: "1.26.20"
    dnspython: "2.6.1"
