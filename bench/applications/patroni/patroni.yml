scope: bench
etcd3:
  use_proxies: true
restapi:
  listen: 127.0.0.1:{listen}
  connect_address: 127.0.0.1:{listen}
bootstrap:
  initdb: [no-sync, auth: trust]
  # Patroni allows no shorter lease.
  dcs: { ttl: 20, loop_wait: 2, retry_timeout: 5 }
postgresql:
  listen: 127.0.0.1:{listen2}
  connect_address: 127.0.0.1:{listen2}
  data_dir: "{folder}/data"
  pgpass: "{folder}/pgpass"
  authentication:
    superuser: { username: postgres }
    replication: { username: postgres }
  parameters: { fsync: false, shared_buffers: 8MB, unix_socket_directories: "" }
watchdog:
  mode: false
