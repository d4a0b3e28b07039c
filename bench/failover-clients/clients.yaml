# The clients of docs/start/test-a-failover.md. `modes` has an entry for each mode that a client supports,
# which is `no-settings` if its defaults recover from every failover.
#
# A report prints the `note` below the settings, so it should say what they cost. It ends with the
# sentences under `harms`, which must name each way in which the settings can leave the data worse
# than the defaults do. harms.ts defines those ways.
#
# `stallSeconds` is the length of the stall in the data check, 8 by default. It must outlast every
# timeout of the settings, and should let a write time out twice.
- id: ioredis
  version: "6.2.0"
  language: js
  worker: { sources: [ioredis-failover.mjs, order-service.mjs], package: ioredis }
  modes:
    address: &ioredis
      note: socketTimeout must be longer than your slowest script or blocking command. Keep maxRetriesPerRequest at 0, which fails the waiting commands whenever the connection closes. Otherwise ioredis sends them again after each timeout, and a slow write can run many times.
      harms: &may-have-run
        unconfirmed: A write that has failed may still have run, so repeat it only if that is harmless.
    sentinel: *ioredis
    cluster:
      note: socketTimeout must be longer than your slowest script or blocking command. Keep retryDelayOnFailover at 0, which fails the waiting commands whenever a node's connection closes. Otherwise ioredis sends them again after each timeout, and a slow write can run many times.
      harms: *may-have-run

- id: node-redis
  version: "6.4.0"
  language: js
  worker: { sources: [node-redis-failover.mjs, order-service.mjs], package: redis }
  modes:
    address:
      note: We found no option that makes node-redis give up a busy connection. So these lines delete an unused key every 3 s, and reconnect after READONLY or a timeout, which fails the waiting commands. Choose a key that your ACL lets you delete. Use another client for a replica, blocking commands, subscriptions and scripts that take 3 s.
      harms: *may-have-run
    sentinel:
      note: The client then asks the sentinels for the primary every 3 s, and pings one each second. The timeout applies only to the sentinels.
    cluster:
      note: We found no option that makes node-redis give up a busy connection. So these lines ping each primary every second, and reconnect after a timeout, which fails the waiting commands. Your ACL must allow PING. Use another client for blocking commands and scripts that take 3 s.
      harms: *may-have-run

- id: redis-py
  version: "8.2.1"
  language: python
  worker: { sources: [redis_py_failover.py, order_service.py], package: redis }
  modes:
    address:
      note: Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice. These lines rely on the default socket_timeout, which is 5 s in this version.
    sentinel: no-settings
    cluster: no-settings

- id: go-redis
  version: v9.24.1
  language: go
  worker: { sources: [go-redis-failover.go], package: github.com/redis/go-redis/v9 }
  modes:
    address: no-settings
    sentinel: no-settings
    cluster:
      note: A busy client then asks for the cluster's slots every 3 s. Do not shorten ReadTimeout to recover sooner, because go-redis sends a write again after each timeout, up to three times.

- id: lettuce
  version: 7.9.0.RELEASE
  language: java
  worker: { sources: [LettuceFailover.java, OrderService.java], package: "io.lettuce:lettuce-core" }
  stallSeconds: 12
  modes:
    address:
      note: We found no option that makes Lettuce give up an open connection. So these lines delete an unused key every 3 s, and reconnect after READONLY or a timeout. REJECT_COMMANDS then fails the waiting commands, which Lettuce would otherwise send again. Choose a key that your ACL lets you delete. Use another client for a replica, MULTI, WATCH, blocking commands and scripts that take 3 s.
      harms: *may-have-run
    sentinel:
      note: A MasterReplica connection listens to the sentinels, which a plain one asks only when it connects. The timeout must be longer than your slowest script or blocking command, and also limits the first connection of a JVM that is still starting.
      harms: *may-have-run
    cluster:
      note: The timeout must be longer than your slowest script or blocking command, and also limits the first connection of a JVM that is still starting. Each refresh connects to every node.
      harms: *may-have-run

- id: redisson
  version: "4.8.0"
  language: java
  worker: { sources: [RedissonFailover.java, OrderService.java], package: "org.redisson:redisson" }
  modes:
    address:
      note: Each connection then sends a PING every 3 s, and is closed if that gets no reply. We found no option for READONLY, so the other lines delete an unused key every 3 s, and close all connections if they get that error. Choose a key that your ACL lets you delete, and use another client for a replica.
      harms:
        repeated: Redisson sends most scripts again if their connection closes, as it does after its own timeout of 3 s, so such a script may run more than once.
        unconfirmed: A write that it does not repeat, such as INCR, fails and may still have run.
    sentinel: no-settings
    cluster: no-settings

- id: bullmq
  version: "6.9.0"
  language: js
  isQueue: true
  worker:
    sources: [bullmq-failover.mjs, order-service.mjs, work-address.mjs]
    package: bullmq
    with: { ioredis: "6.2.0" }
  stallSeconds: 26
  modes:
    address: &bullmq
      note: Give each Worker a connection with isWorker, and each Queue one without. A Queue then fails a call whose connection closes, instead of adding its job again. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount.
      harms: &bullmq-harms
        unconfirmed: A call of add that has failed may still have added its job, so set a jobId if you repeat it.
    sentinel: *bullmq
    cluster:
      note: Give each Worker a connection with isWorker, and each Queue one without. A Queue then fails a call whose connection closes, instead of adding its job again. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount. In two of our three runs with these lines, a worker stayed stuck after a primary was killed, and we do not know why. So also restart a worker that takes no jobs.
      harms: *bullmq-harms

- id: celery
  version: "5.7.0"
  language: python
  isQueue: true
  worker:
    sources: [celery_failover.py, order_service.py, work_address.py]
    package: celery
    with: { "kombu[redis]": "5.7.0", redis: "8.2.1" }
  stallSeconds: 12
  modes:
    address: &celery
      note: Set these in the workers and in each program that sends tasks. The errback keeps Celery from sending a task again after a timeout. A worker can take a minute or more to leave a frozen server. A shorter health_check_interval would speed that up, but a worker that drops a slow connection loses the task that was on its way. A worker can still crash if it loses its connection while it acknowledges a task. A result backend has its own settings, which were not measured.
      harms:
        unconfirmed: A call of delay that has failed may still have sent its task.
    sentinel: *celery

- id: node-postgres
  version: "8.23.1"
  language: js
  worker: { sources: [pg-failover.mjs, order-service.mjs], package: pg }
  modes:
    address:
      note: The pool then replaces each connection after 10 s, which is how it gets rid of a read-only one. It waits until the connection is released, so no transaction is cut short. These lines set no time limit for a query that is already waiting. Do not add query_timeout unless you call release(error) after each error, because it leaves the transaction open, and the next request can commit half of it.

- id: sqlalchemy
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_failover.py, order_service.py]
    package: sqlalchemy
    with: { "psycopg[binary]": "3.3.11" }
  modes:
    address:
      note: These lines are for psycopg 3. A write in a transaction that you made read-only also renews the pool. They set no time limit for a query that is already waiting.

- id: hikaricp
  version: "7.1.0"
  language: java
  worker:
    sources: [HikariFailover.java, OrderService.java]
    package: com.zaxxer:HikariCP
    with: { "org.postgresql:postgresql": "42.7.15" }
  modes:
    address:
      note: socketTimeout is in seconds, and must be longer than your longest query, including its waits for locks. It closes the connection, so the server rolls an open transaction back. Each read-only connection fails one write before the pool replaces it.
      harms:
        unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.
