library: etcd `recipes`
report: https://github.com/etcd-io/etcd/issues/16221
bug: A waiter of the read-write lock enters although its own key has expired.
causes: [grant:lost-place]
on: etcd-single
buggy: "v3.7.5"
options: [--read-write]
worker:
  sources: [etcd-rwmutex.go]
  package: go.etcd.io/etcd/client/v3
