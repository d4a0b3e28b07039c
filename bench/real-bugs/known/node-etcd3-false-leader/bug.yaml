library: etcd3 (npm)
report: https://github.com/microsoft/etcd3/issues/176
bug: A candidate becomes the leader when the candidate ahead of it dies in the queue.
causes: [grant:out-of-turn]
on: etcd
buggy: "1.1.1"
fixed: "1.1.2"
variants: [election]
worker:
  sources: [etcd3.mjs]
  package: etcd3
  with:
    "@grpc/grpc-js": "1.14.7"
