library: go-zookeeper
report: https://github.com/samuel/go-zookeeper/issues/229
bug: A failed `Lock` leaves its node in the queue until the session ends.
causes: [residue:abandoned-entry]
on: zookeeper-single
buggy: "v1.0.4"
worker:
  sources: [zookeeper.go]
  package: github.com/go-zookeeper/zk
