title: "`etcdctl lock` 3.4"
kind: a command that ends
# From Debian's etcd-client.
install: command -v etcdctl
run: --on etcd -- sh -c 'etcdctl --endpoints $ETCD_ENDPOINTS lock --ttl 5 backup -- curl -s $WORK_URL/backup'
fix: its control is the next row
