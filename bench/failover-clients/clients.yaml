# The clients of docs/results/failover-clients.md. `modes` has an entry for each mode that a client supports,
# which is `no-settings` if its defaults recover from every failover.
#
# A report prints the `note` below the settings, so it should say what they cost. It ends with the
# sentences under `harms`, which must name each way in which the settings can leave the data worse
# than the defaults do. harms.ts defines those ways.
#
# A mode may have a list of settings, one for each `form`: code, a URL's parameters, or Django's
# settings. A report prints the first of a form that has helped, so put the safest first.
#
# `since` has the oldest release with all these settings. Read it from that release and the one
# before it. `failovers` limits the kinds that are played, and so those that get a remedy.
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
      since: { ioredis: "5.4.0" }
      harms: &may-have-run
        unconfirmed: A write that has failed may still have run, so repeat it only if that is harmless.
    sentinel: *ioredis
    cluster:
      note: socketTimeout must be longer than your slowest script or blocking command. Keep retryDelayOnFailover at 0, which fails the waiting commands whenever a node's connection closes. Otherwise ioredis sends them again after each timeout, and a slow write can run many times.
      since: { ioredis: "5.4.0" }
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
      - note: Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice. socket_timeout must be longer than your slowest script or blocking command.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run
      - form: url
        row: url-timeout
        failovers: [frozen, silent]
        note: Write & in the place of ? if the URL has parameters already. socket_timeout must be longer than the slowest script or blocking command of your application, so raise it if calls then time out. If the application also gets this server as a host and a port, look for a setting that takes a URL in their place.
        since: { redis-py: "2.10.6" }
        meets: [time-out]
        harms: *may-have-run
      - form: url
        note: These parameters also replace a silent connection. Write & in the place of ? if the URL has some already. socket_timeout must be longer than the slowest script or blocking command of your application. An older redis-py misreads retry_on_error in a URL, so do not add it there. If the application also gets this server as a host and a port, look for a setting that takes a URL in their place.
        since: { redis-py: "8.2.0" }
        meets: [time-out]
        harms:
          repeated: This remedy has a risk. With retry_on_error in its URL, redis-py also sends a command once more after a timeout, and when our benchmark stalled the server, some writes ran twice. Only settings in code can turn that off.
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
      since: { go-redis: "9.18.0" }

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
      since: { ioredis: "5.4.0" }
      harms: &bullmq-harms
        unconfirmed: A call of add that has failed may still have added its job, so set a jobId if you repeat it.
    sentinel: *bullmq
    cluster:
      note: Give each Worker a connection with isWorker, and each Queue one without. A Queue then fails a call whose connection closes, instead of adding its job again. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount. In two of our three runs with these lines, a worker stayed stuck after a primary was killed, and we do not know why. So also restart a worker that takes no jobs.
      since: { ioredis: "5.4.0" }
      harms: *bullmq-harms

- id: bull
  version: "4.16.5"
  language: js
  isQueue: true
  worker:
    sources: [bull-failover.mjs, order-service.mjs, work-address.mjs]
    package: bull
    with: { ioredis: "5.8.2" }
  stallSeconds: 18
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: Set isWorker in a process that handles jobs. Any other then fails a call whose connection closes, instead of adding its job again. If you have a createClient already, add these options to it. socketTimeout must be longer than drainDelay, which is 5 s by default. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount.
        since: { ioredis: "5.4.0" }
        meets: [time-out, watch-subscription]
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
    address:
      - &celery
        note: Set these in the workers and in each program that sends tasks. The errback keeps Celery from sending a task again after a timeout. A worker can take a minute or more to leave a frozen server. A shorter health_check_interval would speed that up, but a worker that drops a slow connection loses the task that was on its way. A worker can still crash if it loses its connection while it acknowledges a task. A result backend has its own settings.
        since: { celery: "5.3.0" }
        harms: &celery-harms
          unconfirmed: A call of delay that has failed may still have sent its task.
      - form: django
        note: They reach only a Celery application that reads these settings with namespace="CELERY". If you have transport options already, add these to them. The errback keeps Celery from sending a task again after a timeout. A worker can take a minute or more to leave a frozen server, and can still crash if it loses its connection while it acknowledges a task. A result backend has its own settings.
        since: { celery: "5.3.0" }
        harms: *celery-harms
    sentinel: *celery

- id: celery-results
  version: "5.7.0"
  language: python
  isQueue: true
  worker:
    sources: [celery_results_failover.py, order_service.py, work_address.py]
    package: celery
    with: { "kombu[redis]": "5.7.0", redis: "8.2.1" }
  stallSeconds: 12
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: Put them beside your Celery application, or into Django's settings. They concern only the workers, and not the subscription on which a caller waits for its results. A command that fails is sent once more on a new connection, which is harmless for a result. We have not measured chords, whose counter such a command could move twice. The broker has its own settings.
        since: { redis-py: "4.1.0" }
        meets: [time-out]

- id: rq
  version: "3.1.0"
  language: python
  isQueue: true
  worker:
    sources: [rq_failover.py, order_service.py, work_address.py]
    package: rq
    with: { redis: "8.2.1" }
  stallSeconds: 26
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: We tried these lines, with worker_options passed to each Worker. They did not help, so no report prints them.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms:
          lost: A worker that gives up a slow connection can lose the job that was on its way.
          unconfirmed: A call of enqueue that has failed may still have added its job.

- id: dramatiq
  version: "2.2.1"
  language: python
  isQueue: true
  worker:
    sources: [dramatiq_failover.py, order_service.py, work_address.py]
    package: dramatiq
    with: { redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice. We propose no socket_timeout, because a worker with one lost a message when our benchmark stalled the server.
        since: { redis-py: "4.1.0" }

- id: asynq
  version: "v0.26.0"
  language: go
  isQueue: true
  worker:
    sources: [asynq-failover.go, order-service.go]
    package: github.com/hibiken/asynq
    with: { github.com/redis/go-redis/v9: v9.24.1 }
  stallSeconds: 12
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: These are the options of a go-redis client. Pass that to NewServerFromRedisClient, or return it from the MakeRedisClient of your own RedisConnOpt if your asynq is older than 0.25. go-redis pings a subscription every 3 s, but never waits for the reply, so these lines limit every read. Use another client for a command that blocks without a time limit. With or without these lines, go-redis sends a command again after a timeout, so a slow server can make a task run twice.
        since: { go-redis: "9.0.0" }
        meets: [watch-subscription]

- id: django-cache
  version: "5.2.20"
  language: python
  worker:
    sources: [django_cache_failover.py, django_counter.py, order_service.py]
    package: django
    with: { redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - form: django
        note: Do the same for each other cache on Redis. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run

- id: django-redis
  version: "7.0.0"
  language: python
  worker:
    sources: [django_redis_failover.py, django_counter.py, order_service.py]
    package: django-redis
    with: { django: "5.2.20", redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - form: django
        note: Do the same for each other cache on Redis. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run

- id: flask-caching
  version: "2.5.1"
  language: python
  worker:
    sources: [flask_caching_failover.py, order_service.py]
    package: flask-caching
    with: { redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: They must run before Cache(app) or init_app. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run

- id: node-postgres
  version: "8.23.1"
  language: js
  worker: { sources: [pg-failover.mjs, order-service.mjs], package: pg }
  modes:
    address:
      note: The pool then replaces each connection after 10 s, which is how it gets rid of a read-only one. It waits until the connection is released, so no transaction is cut short. These lines set no time limit for a query that is already waiting. Do not add query_timeout unless you call release(error) after each error, because it leaves the transaction open, and the next request can commit half of it.
      since: { node-postgres: "8.7.3" }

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

- id: sqlalchemy-asyncpg
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_asyncpg_failover.py, async_order_service.py, order_service.py]
    package: sqlalchemy
    with: { asyncpg: "0.32.0", greenlet: "3.2.4" }
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: command_timeout must be longer than your longest query, including its waits for locks. A write in a transaction that you made read-only also renews the pool.
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.

- id: asyncpg
  version: "0.32.0"
  language: python
  worker:
    sources: [asyncpg_failover.py, async_order_service.py, order_service.py]
    package: asyncpg
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: Use acquire() in the place of pool.acquire(). It closes a connection that you hold for more than 3 s, so that the server rolls its transaction back. Raise that time above your longest transaction, and use another connection for LISTEN. A write in a transaction that you made read-only also renews the pool.
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.

- id: pgx
  version: "v5.14.1"
  language: go
  worker:
    sources: [pgx-failover.go, order-service.go]
    package: github.com/jackc/pgx/v5
  failovers: [demoted, frozen, silent]
  modes:
    address:
      - note: config is that of pgxpool. The pool then replaces each connection after 10 s, which is how it gets rid of a read-only one. No option of pgx ends the wait for a silent server, so each query needs a context with a deadline, longer than your longest transaction. When that expires, pgx closes the connection.
        since: { pgx: "5.0.0" }
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.
      - form: url
        note: Write & in the place of ? if the URL has parameters already. The pool then replaces each connection after 10 s, which is how it gets rid of a read-only one. Only pgxpool reads pool_max_conn_lifetime, and without it the server refuses the connection. No parameter limits a query that is already waiting.
        since: { pgx: "5.0.0" }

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
