library: etcd `concurrency`
report: https://github.com/etcd-io/etcd/issues/11456
bug: A waiter gets the lock after its own lease has expired.
causes: [grant:lost-place]
on: etcd
buggy: "v3.3.27+incompatible"
# The fix came with 3.5, which also changed the import paths.
fixed: "v3.7.5"
worker:
  sources: [etcd.go]
  package: github.com/coreos/etcd
  with:
    github.com/gogo/protobuf: "v1.3.2"
    github.com/golang/protobuf: "v1.3.5"
    google.golang.org/genproto: "v0.0.0-20190819201941-24fa4b261c55"
    google.golang.org/grpc: "v1.26.0"
    github.com/coreos/go-semver: "v0.3.1"
    github.com/coreos/go-systemd: "v0.0.0-20191104093116-d3cd4ed1dbcf"
    github.com/coreos/pkg: "v0.0.0-20240122114842-bbd7aa9bf6fb"
    github.com/google/uuid: "v1.6.0"
    go.uber.org/zap: "v1.28.0"
fixedWorker:
  sources: [etcd.go]
  package: go.etcd.io/etcd/client/v3
