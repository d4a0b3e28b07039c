library: python-etcd3
report: https://github.com/kragniz/python-etcd3/issues/599
bug: A `with` block runs although its acquire has timed out.
causes: [grant:no-grant]
on: etcd-single
buggy: "0.12.0"
worker:
  sources: [python_etcd3_worker.py]
  package: etcd3
  with:
    protobuf: "3.20.3"
    tenacity: "6.1.0"
    grpcio: "1.86.1"
    six: "1.17.0"
