# The libraries of bench/libraries/README.md. A row without a `setting` uses the library as its README first shows it.
# Each name is that of a library in src/cli/init/locks/libraries.ts, which has its program.
# List a find under `examined` only after reading this version's source and documentation, and give it a section in bench/libraries/README.md.
- name: redis-py
  version: "8.2.1"
  package: redis
  usage: "`with client.lock(name, timeout=…)`"
  rows:
    - { on: single }
    - { on: sentinel }
    - {
        on: sentinel,
        variant: renewing,
        setting: "`socket_timeout`, and a thread that calls `reacquire()` and stops the work if that fails",
      }

- name: redis-py-asyncio
  version: "8.2.1"
  package: redis
  usage: "`async with client.lock(name, timeout=…)`"
  rows:
    - { on: single }
    - { on: sentinel }
    - {
        on: sentinel,
        variant: renewing,
        setting: "`socket_timeout`, and a task that calls `reacquire()` and stops the work if that fails",
      }
    - {
        on: single,
        variant: threads,
        program: redis_py_asyncio_tasks.py,
        setting: two tasks that share one `Lock`,
      }

- name: python-redis-lock
  version: "4.0.1"
  package: python-redis-lock
  with: { redis: "8.2.1" }
  usage: "`with Lock(client, name, expire=…)`"
  rows:
    - { on: single }
    - { on: sentinel }
    - on: sentinel
      variant: renewing
      setting: "`auto_renewal=True`"
      examined:
        "continuity:abandoned-renewal":
          { is: bug, section: python-redis-lock-one-error-ends-the-renewal }

- name: pottery
  version: "3.0.1"
  package: pottery
  with: { redis: "8.2.1" }
  usage: "`with Redlock(key=…, masters=…, auto_release_time=…)`"
  # Under Sentinel, the primary is its only master.
  rows:
    - { on: independent }
    - { on: sentinel }
    - on: sentinel
      variant: renewing
      setting: "`socket_timeout`, a high `num_extensions`, and a thread that calls `extend()` and stops the work if that fails"

- name: kazoo
  version: "2.11.0"
  package: kazoo
  usage: "`with client.Lock(path)`"
  rows:
    - { on: zookeeper-single }
    - { on: zookeeper-single, variant: listening, setting: a state listener that stops the work }

- name: redlock
  version: "5.0.0-beta.2"
  package: redlock
  with: { ioredis: "5.11.1" }
  usage: "`acquire()` and `release()`"
  # Its README describes this beta. The last stable release is 4.2.0.
  rows:
    - on: independent
      examined:
        "liveness:lost-wake-up": { is: bug, section: redlock-acquire-hangs-after-a-tied-vote }
        "liveness:unused-majority": { is: bug, section: redlock-acquire-hangs-after-a-tied-vote }
    - on: independent
      variant: using
      setting: "`using()`, and its signal"
      examined:
        "continuity:ignored-refusal": { is: bug, section: redlock-the-signal-aborts-late-or-never }
        "continuity:minority-renewal": { is: bug, section: redlock-the-signal-aborts-late-or-never }

- name: sesamecare-redlock
  version: "1.4.0"
  package: "@sesamecare-oss/redlock"
  with: { ioredis: "5.11.1" }
  usage: "`acquire()` and `release()`"
  rows:
    - on: independent
      examined:
        "liveness:lost-wake-up": { is: bug, section: redlock-acquire-hangs-after-a-tied-vote }
        "liveness:unused-majority": { is: bug, section: redlock-acquire-hangs-after-a-tied-vote }
    - on: independent
      variant: using
      setting: "`using()`, and its signal"
      examined:
        "continuity:ignored-refusal": { is: bug, section: redlock-the-signal-aborts-late-or-never }
        "continuity:minority-renewal": { is: bug, section: redlock-the-signal-aborts-late-or-never }

- name: redis-semaphore
  version: "5.8.0"
  package: redis-semaphore
  with: { ioredis: "5.11.1" }
  usage: "`Mutex` with `onLockLost`"
  rows:
    - { on: single }
    - { on: independent, setting: "`RedlockMutex` in place of `Mutex`" }

- name: redlock-universal
  version: "0.8.5"
  package: redlock-universal
  with: { ioredis: "5.11.1" }
  usage: "`createRedlock()`, `acquire()` and `release()`"
  rows:
    - on: independent
      examined:
        "liveness:unused-majority":
          { is: bug, section: redsync-and-redlock-universal-a-silent-minority-blocks-the-lock }
    - on: independent
      variant: using
      setting: "`using()`, and its signal"
      examined:
        "residue:still-renewed":
          { is: bug, section: redlock-universal-using-renews-after-it-has-returned }

- name: node-etcd3
  version: "1.1.2"
  package: etcd3
  with: { "@grpc/grpc-js": "1.14.7" }
  usage: "`client.lock(name).do(…)`"
  rows:
    - { on: etcd-single }
    - on: etcd-single
      variant: election
      setting: "`election()`, and the campaign's `error` event"
      examined:
        "liveness:lost-wake-up": { is: bug, section: etcd3-a-candidate-waits-for-its-own-key }

- name: redsync
  version: v4.18.1
  package: github.com/go-redsync/redsync/v4
  with: { github.com/redis/go-redis/v9: v9.24.1 }
  usage: "`Lock()` and `Unlock()`"
  rows:
    - on: independent
      examined:
        "liveness:unused-majority":
          { is: bug, section: redsync-and-redlock-universal-a-silent-minority-blocks-the-lock }
    - {
        on: independent,
        variant: renewing,
        setting: a goroutine that calls `Extend()` and stops the work if that fails,
      }

- name: redislock
  version: v0.10.0
  package: github.com/bsm/redislock
  with: { github.com/redis/go-redis/v9: v9.24.1 }
  usage: "`Obtain()` and `Release()`"
  rows:
    - { on: single }
    - {
        on: single,
        variant: renewing,
        setting: a goroutine that calls `Refresh()` and stops the work if that fails,
      }

- name: rueidislock
  version: v1.0.80
  package: github.com/redis/rueidis
  usage: "`WithContext()` with `KeyMajority: 1`; the work stops when the context ends"
  rows:
    - on: single
      examined:
        "liveness:lost-wake-up": { is: bug, section: rueidislock-withcontext-waits-for-a-free-lock }
        "liveness:no-reconnect": { is: bug, section: rueidislock-withcontext-waits-for-a-free-lock }
        "liveness:hung-instance":
          { is: bug, section: rueidislock-withcontext-waits-for-a-free-lock }

- name: etcd-concurrency
  version: v3.7.5
  package: go.etcd.io/etcd/client/v3
  usage: "`Mutex`, with a session for each turn"
  rows:
    - { on: etcd-single }
    - { on: etcd-single, variant: listening, setting: work that stops at `session.Done()` }

- name: go-zookeeper
  version: v1.0.4
  package: github.com/go-zookeeper/zk
  usage: "`Lock()`, and `Unlock()` until it succeeds"
  rows:
    - { on: zookeeper-single }
    - on: zookeeper-single
      variant: listening
      setting: work that stops at `StateDisconnected`
      examined:
        "residue:abandoned-entry": { is: bug, section: go-zookeeper-a-failed-lock-leaves-its-node }

- name: consul-api
  version: v1.34.5
  package: github.com/hashicorp/consul/api
  usage: "`LockOpts()` with a lock delay of 1 s; the work stops when the channel closes"
  # This is the newest release that builds with Go 1.26.8.
  rows:
    - { on: consul-single }

- name: client-go
  version: v0.37.4
  package: k8s.io/client-go
  usage: "`leaderelection` with `ReleaseOnCancel`; the work stops when the context ends"
  # This is the newest release that builds with Go 1.26.8. Its documentation says that it does not guarantee a single leader.
  rows:
    - on: kubernetes
      examined:
        "false-extension": { is: limit, section: client-go-a-paused-leader-leads-again }

- name: redisson
  version: "4.8.0"
  package: "org.redisson:redisson"
  with: { "org.slf4j:slf4j-simple": "2.0.17" }
  usage: "`RLock.lock()`, with its watchdog"
  rows:
    - { on: single }
    - on: sentinel
      examined:
        "grant:ignored-wait": { is: bug, section: redisson-one-replica-is-enough }
    - {
        on: single,
        variant: fenced,
        setting: "`RFencedLock`, and a resource that checks its token",
      }
    - on: single
      variant: threads
      program: RedissonThreadsWorker.java
      setting: two threads that may be interrupted
      examined:
        "residue:still-renewed": { is: bug, section: redisson-an-interrupted-lock-keeps-its-grant }

- name: curator
  version: "5.9.0"
  package: "org.apache.curator:curator-recipes"
  with: { "org.slf4j:slf4j-simple": "1.7.36" }
  usage: "`InterProcessMutex`"
  rows:
    - { on: zookeeper-single }
    - {
        on: zookeeper-single,
        variant: listening,
        setting: a `ConnectionStateListener` that stops the work,
      }
    - on: zookeeper-single
      variant: threads
      program: CuratorThreadsWorker.java
      setting: two threads that may be interrupted

- name: shedlock
  version: "7.10.1"
  package: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"
  with: { "org.postgresql:postgresql": "42.7.8", "org.slf4j:slf4j-simple": "2.0.17" }
  usage: "`JdbcTemplateLockProvider` with `usingDbTime()`, and `withLockedByValue()` to [give each contender its own name](#shedlock-contenders-on-one-host-share-a-name)"
  # Its `KeepAliveLockProvider` renews only leases of 30 s or more, and was not run.
  rows:
    - { on: postgresql-single }

- name: spring-integration
  version: "7.2.1"
  package: "org.springframework.integration:spring-integration-redis"
  with: { "io.lettuce:lettuce-core": "7.8.0.RELEASE" }
  usage: "`RedisLockRegistry`, through Lettuce"
  rows:
    - { on: single }
    - on: single
      variant: renewing
      setting: "`setRenewalTaskScheduler()`"
      examined:
        "residue:still-renewed":
          { is: bug, section: spring-integration-renewal-outlives-a-failed-release }

- name: rslock
  version: "0.10.0"
  package: rslock+tokio-comp
  with: { tokio+macros+rt-multi-thread: "1.55.0" }
  usage: "`LockManager::lock()` and `unlock()`"
  rows:
    - { on: independent }

- name: spring-integration-jdbc
  version: "7.2.1"
  package: "org.springframework.integration:spring-integration-jdbc"
  with:
    {
      "org.postgresql:postgresql": "42.7.8",
      "com.zaxxer:HikariCP": "6.3.0",
      "org.slf4j:slf4j-simple": "2.0.17",
    }
  usage: "`JdbcLockRegistry` with `lock()` and `unlock()`"
  rows:
    - { on: postgresql-single }

- name: pals
  version: "0.4.0"
  package: PALs
  with: { SQLAlchemy: "2.1.10", "psycopg[binary]": "3.3.11" }
  usage: "`with locker.lock(name)`"
  rows:
    - { on: postgresql-single }

- name: sqlalchemy-dlock
  version: "0.9.0"
  package: sqlalchemy-dlock
  with: { SQLAlchemy: "2.1.10", psycopg2-binary: "2.9.10" }
  usage: "`with engine.connect() as connection, create_sadlock(connection, name)`"
  rows:
    - { on: postgresql-single }

- name: advisory-lock
  version: "2.0.0"
  package: advisory-lock
  with: { pg: "8.23.1" }
  usage: "`mutex.withLock(…)`"
  rows:
    - { on: postgresql-single }

- name: goose
  version: "v3.30.2"
  package: github.com/pressly/goose/v3
  with: { github.com/jackc/pgx/v5: v5.13.0 }
  usage: "`NewPostgresSessionLocker`, which tries once a second here"
  rows:
    - { on: postgresql-single }
    - on: postgresql-single
      variant: table
      setting: "`NewPostgresTableLocker`, which renews a row, and retries after 100 ms here"
      examined:
        continuity:ignored-refusal:
          { is: bug, section: goose-a-migration-goes-on-after-its-lock-is-lost }
