command: node --import tsx wallet.mts
# The wallet also runs on single, managed, cluster and independent (Redlock).
on: sentinel
data: postgresql
setup: node --import tsx wallet.mts migrate
request: POST /wallets/1/withdraw?cents=30
env:
  # One of none, lock, write-fence, fence, incr-fence, version and for-update. See defences.mts.
  DEFENCE: lock
# Reports may show the values of rows. Leave this out if your test data is private.
show-values: true
