command: node --import tsx wallet.mts
# The wallet also runs on single, managed, cluster, independent (Redlock), etcd, zookeeper and
# consul. On postgresql, postgresql-single and postgresql-pooled, it takes an advisory lock.
on: sentinel
data: postgresql
setup: node --import tsx wallet.mts migrate
request: POST /wallets/1/withdraw?cents=30
env:
  # One of none, lock, write-fence, fence, token-fence, incr-fence, version, for-update and
  # xact-lock. See defences.mts.
  DEFENCE: lock
# Reports may show the values of rows. Leave this out if your test data is private.
show-values: true
