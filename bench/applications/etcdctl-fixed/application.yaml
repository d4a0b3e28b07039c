title: "`etcdctl lock` 3.7.5"
kind: the control of the row above
install: >-
  go mod init control && go get go.etcd.io/etcd/etcdctl/v3@v3.7.5
  && go build -o etcdctl go.etcd.io/etcd/etcdctl/v3
run: --on etcd -- sh -c './etcdctl --endpoints $ETCD_ENDPOINTS lock --ttl 5 backup -- curl -s $WORK_URL/backup'
