# The clients of docs/results/failover-clients.md. `modes` has an entry for each mode that a client supports,
# which is `no-settings` if its defaults recover from every failover.
#
# A report prints a note below the settings, which has three parts:
# - Its first sentence joins the clauses under `costs`. They must name each check on a healthy server
#   that the settings fail. healthy/outcomes.ts defines those checks. Under `misuse` stands a place
#   where the lines must not go, which the product cannot always see.
# - The `note` says what else a user must know.
# - The sentences under `harms` must name each way in which a stall can leave the data worse than
#   the defaults do. harms.ts defines those ways.
#
# A mode may have a list of settings, one for each `form`: code, code for asyncio, a URL's parameters,
# or Django's settings. A report prints the first of a form that fits, so put the safest first.
#
# `since` has the oldest releases on which the settings are measured. A project with an older one gets
# no lines. `failovers` limits the kinds that are played, and so those that get a remedy.
#
# `vanishes` adds the kind `vanished` to the defaults, and to the settings without `failovers` of
# their own. `isKeepalive` marks the settings that a report offers as TCP keepalives.
#
# `stallSeconds` is the length of the stall in the data check, 8 by default. It must outlast every
# timeout of the settings, and should let a write time out twice.
- id: ioredis
  version: "6.2.0"
  language: js
  worker: { sources: [ioredis-failover.mjs, order-service.mjs], package: ioredis }
  healthy: { source: ioredis-healthy.mjs }
  modes:
    address: &ioredis
      costs: &ioredis-costs
        slow: &over-3-s a command or a blocking read now fails if it takes more than 3 s
        blocking: *over-3-s
        misuse: an ioredis before 5.4.2 would also drop idle connections
      note: So raise socketTimeout above your slowest script or blocking command. Keep maxRetriesPerRequest at 0, which fails the waiting commands whenever the connection closes. Otherwise ioredis sends them again after each timeout, and a slow write can run many times.
      since: { ioredis: "5.4.2" }
      harms: &may-have-run
        unconfirmed: A write that has failed may still have run, so repeat it only if that is harmless.
    sentinel: *ioredis
    cluster:
      costs: *ioredis-costs
      note: So raise socketTimeout above your slowest script or blocking command. Keep retryDelayOnFailover at 0, which fails the waiting commands whenever a node's connection closes. Otherwise ioredis sends them again after each timeout, and a slow write can run many times.
      since: { ioredis: "5.4.2" }
      harms: *may-have-run

- id: node-redis
  version: "6.4.0"
  language: js
  worker: { sources: [node-redis-failover.mjs, order-service.mjs], package: redis }
  healthy: { source: node-redis-healthy.mjs }
  modes:
    address:
      since: { node-redis: "5.1.0" }
      costs:
        slow: &may-take-3-s a command or a blocking read can now fail if it takes more than 3 s
        blocking: *may-take-3-s
      note: Give such commands a client without these options, and not a duplicate. We found no option that makes node-redis give up a busy connection. So these lines delete an unused key every 3 s, and reconnect after READONLY or a timeout, which fails the waiting commands. Your ACL must allow that and PING. Do not use them for a replica.
      harms: *may-have-run
    sentinel:
      since: { node-redis: "5.1.0" }
      note: The client then asks the sentinels for the primary every 3 s, and pings one each second. The timeout applies only to the sentinels.
    cluster:
      since: { node-redis: "6.4.0" }
      costs:
        slow: *over-3-s
        blocking: *over-3-s
      note: Give such commands a client without these options. We found no option that makes node-redis give up a busy connection. So these lines ping each primary every second, and reconnect after a timeout, which fails the waiting commands. Your ACL must allow PING.
      harms: *may-have-run

- id: redis-py
  version: "8.2.1"
  language: python
  worker: { sources: [redis_py_failover.py, order_service.py], package: redis }
  healthy: { source: redis_py_healthy.py }
  modes:
    address:
      - costs:
          slow: *over-3-s
          blocking: *over-3-s
          misuse: these lines do not fix a client for asyncio, which needs redis.asyncio.retry.Retry
        note: &redis-py-note So raise socket_timeout above your slowest script or blocking command. Pass your other options to both calls. Each read-only connection fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run
      - form: asyncio
        costs: { slow: *over-3-s, blocking: *over-3-s }
        note: *redis-py-note
        since: { redis-py: "4.6.0" }
        meets: [time-out]
        harms: *may-have-run
      - form: url
        row: url-timeout
        failovers: [frozen, silent]
        costs:
          slow: &in-url a command, a blocking read or a quiet subscription can now fail after 3 s
          blocking: *in-url
          quiet: *in-url
          misuse: Celery raises a TypeError if its broker shares this URL, as it often does with REDIS_URL
        note: So use a URL that no queue and no subscriber reads, and raise socket_timeout if calls time out. Write & in the place of ? if the URL has parameters already. If the application also gets this server as a host and a port, look for a setting that takes a URL in their place.
        since: { redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run
      - form: url
        costs:
          slow: &twice-in-url a command or a blocking read can now run twice or fail after 3 s
          blocking: *twice-in-url
          misuse: you get a TypeError from a redis-py before 8.2.0, or from Celery if its broker shares this URL, as it often does with REDIS_URL
        note: So use a URL that no queue and no subscriber reads, and raise socket_timeout if calls time out. These parameters also replace a silent connection. Write & in the place of ? if the URL has some already. If the application also gets this server as a host and a port, look for a setting that takes a URL in their place.
        since: { redis-py: "8.2.0" }
        meets: [time-out]
        harms:
          repeated: With retry_on_error in its URL, redis-py also sends a command once more after a timeout, and when our benchmark stalled the server, some writes ran twice. Only settings in code can turn that off.
    sentinel: no-settings
    cluster: no-settings

- id: go-redis
  version: v9.24.1
  language: go
  worker: { sources: [go-redis-failover.go], package: github.com/redis/go-redis/v9 }
  healthy: { source: go-redis-healthy.go }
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
  vanishes: true
  healthy: { source: LettuceHealthy.java }
  modes:
    address:
      - since: { lettuce: "6.2.6" }
        costs:
          slow: &lettuce-3-s a command, a blocking read or an attempt to connect now fails if it takes more than 3 s
          blocking: *lettuce-3-s
        note: Use a client without these lines for such commands, and for a replica, MULTI and WATCH. We found no option that makes Lettuce give up an open connection. So these lines delete an unused key every 3 s, and reconnect after READONLY or a timeout. REJECT_COMMANDS then fails the waiting commands, which Lettuce would otherwise send again. Choose a key that your ACL lets you delete.
        harms: *may-have-run
      - <<: &keepalives
          row: keepalives
          label: with keepalives
          isKeepalive: true
          failovers: [frozen, vanished]
        with: { "io.netty:netty-transport-native-epoll:linux-x86_64": 4.2.17.Final }
        since: { lettuce: "6.3.0" }
        oldestWith: { "io.netty:netty-transport-native-epoll:linux-x86_64": 4.1.101.Final }
        note: A connection is now closed if its host acknowledges nothing for 10 s, or accepts no data for that long. The lines belong before client.connect(). They need Linux and the dependency netty-transport-native-epoll, with the classifier of your platform, since Lettuce cannot set TCP_USER_TIMEOUT without it. REJECT_COMMANDS fails the commands of a closed connection, which Lettuce would otherwise send again. A write that has failed may still have run.
    sentinel:
      since: { lettuce: "6.2.6" }
      costs: &lettuce-costs
        slow: &lettuce-5-s a command, a blocking read or an attempt to connect now fails if it takes more than 5 s
        blocking: *lettuce-5-s
      note: So raise the timeout above your slowest script or blocking command. A MasterReplica connection listens to the sentinels, which a plain one asks only when it connects.
      harms: *may-have-run
    cluster:
      since: { lettuce: "6.2.6" }
      costs: *lettuce-costs
      note: So raise the timeout above your slowest script or blocking command. Each refresh connects to every node.
      harms: *may-have-run

- id: redisson
  version: "4.8.0"
  language: java
  worker: { sources: [RedissonFailover.java, OrderService.java], package: "org.redisson:redisson" }
  healthy: { source: RedissonHealthy.java }
  modes:
    address:
      since: { redisson: "3.27.2" }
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
  healthy: { source: bullmq-healthy.mjs }
  modes:
    address: &bullmq
      costs: &bullmq-costs
        slow: a call of a Queue now fails if it takes more than 12 s
      note: Give each Worker a connection with isWorker, and each Queue one without. A Queue then fails a call whose connection closes, instead of adding its job again. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount.
      since: { bullmq: "5.0.0", ioredis: "5.4.2" }
      harms: &bullmq-harms
        unconfirmed: A call of add that has failed may still have added its job, so set a jobId if you repeat it.
    sentinel: *bullmq
    cluster:
      costs: *bullmq-costs
      note: Give each Worker a connection with isWorker, and each Queue one without. A Queue then fails a call whose connection closes, instead of adding its job again. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount. In two of our three runs with these lines, a worker stayed stuck after a primary was killed, and we do not know why. So also restart a worker that takes no jobs.
      since: { bullmq: "5.0.0", ioredis: "5.4.2" }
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
  healthy: { source: bull-healthy.mjs }
  modes:
    address:
      - costs:
          slow: a call of a queue now fails if it takes more than 8 s
        note: Set isWorker in a process that handles jobs. Any other then fails a call whose connection closes, instead of adding its job again. If you have a createClient already, add these options to it. socketTimeout must be longer than drainDelay, which is 5 s by default. A job whose delivery times out waits for the check for stalled jobs, and counts towards maxStalledCount.
        since: { bull: "4.10.0", ioredis: "5.4.2" }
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
  healthy: { source: celery_healthy.py }
  modes:
    address:
      - &celery
        costs: &celery-costs
          slow: sending a task now fails if Redis takes more than 3 s to answer
        note: Set these in the workers and in each program that sends tasks. The errback keeps Celery from sending a task again after a timeout. A worker can take a minute or more to leave a frozen server. A shorter health_check_interval would speed that up, but a worker that drops a slow connection loses the task that was on its way. With or without these lines, a worker can crash if it loses its connection while it acknowledges a task. A result backend has its own settings.
        since: { celery: "5.3.0", redis-py: "4.6.0" }
        oldestWith: { "kombu[redis]": "5.3.0" }
        harms: &celery-harms
          unconfirmed: A call of delay that has failed may still have sent its task.
      - form: django
        costs: *celery-costs
        note: They reach only a Celery application that reads these settings with namespace="CELERY". The errback keeps Celery from sending a task again after a timeout. A worker can take a minute or more to leave a frozen server. With or without these lines, it can crash if it loses its connection while it acknowledges a task. A result backend has its own settings.
        since: { celery: "5.3.0", redis-py: "4.6.0" }
        oldestWith: { "kombu[redis]": "5.3.0" }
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
  healthy: { source: celery_results_healthy.py, hasWorker: false }
  modes:
    address:
      - costs:
          slow: a command of the result backend is now sent once more if it takes more than 3 s, and then fails
        note: That is harmless for a result, but we have not measured chords, whose counter such a command could move twice. Put the lines beside your Celery application, or into Django's settings. They concern only the workers, and not the subscription on which a caller waits for its results. The broker has its own settings.
        since: { celery: "5.3.0", redis-py: "4.6.0" }
        oldestWith: { "kombu[redis]": "5.3.0" }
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
  vanishes: true
  healthy: { source: rq_healthy.py }
  modes:
    address:
      - failovers: [demoted, frozen, silent]
        costs:
          slow: a call of enqueue now fails if it takes more than 12 s
        note: We tried these lines, with worker_options passed to each Worker. They did not help, so no report prints them.
        meets: [time-out]
        harms:
          lost: A worker that gives up a slow connection can lose the job that was on its way.
          unconfirmed: A call of enqueue that has failed may still have added its job.
      - <<: *keepalives
        since: { rq: "1.16.2", redis-py: "4.6.0" }
        note: With these lines on each Queue and each Worker, a connection is closed if its host acknowledges nothing for 10 s. But a worker then exited, as it does with the defaults, and a job was lost. So no report prints them.

- id: dramatiq
  version: "2.2.1"
  language: python
  isQueue: true
  worker:
    sources: [dramatiq_failover.py, order_service.py, work_address.py]
    package: dramatiq
    with: { redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  vanishes: true
  healthy: { source: dramatiq_healthy.py }
  modes:
    address:
      - failovers: [demoted, frozen, silent]
        note: Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice. We propose no socket_timeout, because a worker with one lost a message when our benchmark stalled the server.
        since: { dramatiq: "1.15.0", redis-py: "4.1.0" }
      - <<: *keepalives
        since: { dramatiq: "1.15.0", redis-py: "4.1.0" }
        note: A connection is now closed if its host acknowledges nothing for 10 s, or accepts no data for that long. If you also need our options for a read-only server, pass all of them to one call. Only Linux has TCP_USER_TIMEOUT, without which a command that was sent to the vanished host still waits. A call of send that has failed may still have added its message.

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
  healthy: { source: asynq-healthy.go }
  modes:
    address:
      - costs:
          blocking: &over-8-s a blocking read without a time limit, or ReceiveMessage on a quiet subscription, now fails after 8 s
          quiet: *over-8-s
        note: Use a client without these lines for such reads. These are the options of a go-redis client, which you pass to NewServerFromRedisClient. go-redis pings a subscription every 3 s, but never waits for the reply, so these lines limit every read. With or without these lines, go-redis sends a command again after a timeout, so a slow server can make a task run twice.
        since: { asynq: "0.25.1", go-redis: "9.7.0" }
        meets: [watch-subscription]

- id: django-cache
  version: "5.2.20"
  language: python
  worker:
    sources: [django_cache_failover.py, django_counter.py, order_service.py]
    package: django
    with: { redis: "5.2.1" }
  failovers: [demoted, frozen, silent]
  healthy: { source: django_cache_healthy.py }
  modes:
    address:
      - form: django
        costs:
          slow: &cache-call a call of the cache now fails if it takes more than 3 s
        note: Do the same for each other cache on Redis. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { django-cache: "4.1", redis-py: "4.1.0" }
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
  healthy: { source: django_redis_healthy.py }
  modes:
    address:
      - form: django
        costs:
          slow: *cache-call
          blocking: &on-cache-connection so does a blocking read or a quiet subscription on get_redis_connection
          quiet: *on-cache-connection
        note: Do the same for each other cache on Redis. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { django-redis: "5.2.0", redis-py: "4.1.0" }
        oldestWith: { django: "4.0" }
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
  healthy: { source: flask_caching_healthy.py }
  modes:
    address:
      - costs: { slow: *cache-call }
        note: The lines must run before Cache(app) or init_app. Each read-only connection then fails one write, and is replaced. Keep the number of retries at 0, because redis-py would also retry after a timeout, and so run a write twice.
        since: { flask-caching: "2.0.2", redis-py: "4.1.0" }
        meets: [time-out]
        harms: *may-have-run

- id: node-postgres
  version: "8.23.1"
  language: js
  worker: { sources: [pg-failover.mjs, order-service.mjs], package: pg }
  healthy: { source: pg-healthy.mjs }
  modes:
    address:
      note: The pool now replaces each connection after 10 s, which is how it gets rid of a read-only one. It waits until the connection is released, so no transaction is cut short. These lines set no time limit. Do not add connectionTimeoutMillis unless it is longer than your longest wait for a free connection, which it also limits. Do not add query_timeout unless you call release(error) after each error, because it leaves the transaction open, and the next request can commit half of it.
      since: { node-postgres: "8.7.3" }

- id: sqlalchemy
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_failover.py, order_service.py]
    package: sqlalchemy
    with: { "psycopg[binary]": "3.3.11" }
  healthy: { source: sqlalchemy_healthy.py }
  modes:
    address:
      since: { sqlalchemy: "2.0.0" }
      oldestWith: { psycopg2-binary: "2.9.5" }
      note: These lines are for psycopg 2 and 3, and belong after the creation of your engine. A write in a transaction that you made read-only also renews the pool. They set no time limit for a query that is already waiting.

- id: sqlalchemy-asyncpg
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_asyncpg_failover.py, async_order_service.py, order_service.py]
    package: sqlalchemy
    with: { asyncpg: "0.32.0", greenlet: "3.2.4" }
  failovers: [demoted, frozen, silent]
  healthy: { source: sqlalchemy_asyncpg_healthy.py }
  modes:
    address:
      - costs:
          slow: &slow-query a query now fails if it takes more than 3 s, including its waits for locks
          blocking: *slow-query
        note: So raise command_timeout above your longest query. The lines belong after the creation of your engine. A write in a transaction that you made read-only also renews the pool.
        since: { sqlalchemy: "2.0.0", asyncpg: "0.27.0" }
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
  healthy: { source: asyncpg_healthy.py }
  modes:
    address:
      - costs:
          slow: &held a connection is now closed if you hold it for more than 3 s, whether for a query, a lock or LISTEN
          blocking: *held
          quiet: *held
        note: The server then rolls its transaction back. So raise that time above your longest transaction. Use acquire() in the place of pool.acquire(), except for LISTEN. A write in a transaction that you made read-only also renews the pool.
        since: { asyncpg: "0.27.0" }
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
  healthy: { source: pgx-healthy.go }
  modes:
    address:
      - costs:
          slow: &deadline a query now fails if it takes more than 3 s, including its waits for locks and for a free connection
          blocking: *deadline
          burst: *deadline
        note: So raise that time above your longest transaction under load. config is that of pgxpool. The pool replaces each connection after 10 s, which is how it gets rid of a read-only one. No option of pgx ends the wait for a silent server, so each query needs a context with a deadline. When that expires, pgx closes the connection.
        since: { pgx: "5.5.0" }
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.

- id: hikaricp
  version: "7.1.0"
  language: java
  worker:
    sources: [HikariFailover.java, OrderService.java]
    package: com.zaxxer:HikariCP
    with: { "org.postgresql:postgresql": "42.7.15" }
  healthy: { source: HikariHealthy.java }
  modes:
    address:
      - row: timeout
        label: with a timeout
        failovers: [frozen, silent]
        since: { hikaricp: "3.4.5" }
        oldestWith: { "org.postgresql:postgresql": "42.2.27" }
        costs: &jdbc-costs
          slow: *slow-query
          blocking: *slow-query
          quiet: getNotifications returns nothing after that time
        note: So raise socketTimeout, which is in seconds, above your longest query. It closes the connection, so the server rolls an open transaction back. A timeout for queries is no substitute, because it only asks the silent server to cancel them.
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.
      - since: { hikaricp: "6.2.0" }
        costs: *jdbc-costs
        note: So raise socketTimeout, which is in seconds, above your longest query. It closes the connection, so the server rolls an open transaction back. Each read-only connection fails one write before the pool replaces it.
        meets: [time-out]
        harms:
          unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.

- id: psycopg
  version: "3.3.11"
  language: python
  worker:
    sources: [psycopg_failover.py, order_service.py, polling.py]
    package: "psycopg[binary]"
    with: { psycopg-pool: "3.3.4" }
  failovers: [demoted, frozen, silent]
  vanishes: true
  healthy: { source: psycopg_healthy.py }
  modes:
    address:
      - <<: &read-only
          row: read-only
          label: for a read-only server
          failovers: [demoted]
        since: &oldest-psycopg { psycopg: "3.1.8" }
        oldestWith: &oldest-pool { psycopg-pool: "3.1.5" }
        note: Each read-only connection then fails one write, and is closed. So is one on which you write in a transaction that you made read-only. Without a pool, call PrimaryConnection.connect(url), and connect again when the connection is closed. The method wait is an internal one, so test again after an upgrade.
      - <<: &timeout
          row: timeout
          label: with a timeout
          failovers: [frozen, silent]
          meets: [time-out]
          harms:
            unconfirmed: A COMMIT, or a statement outside a transaction, may still take effect after it has timed out.
        failovers: [frozen, silent, vanished]
        since: *oldest-psycopg
        oldestWith: *oldest-pool
        costs:
          slow: *slow-query
          blocking: *slow-query
          quiet: so does a wait in notifies()
        note: So raise that time above your longest query, and use a plain connection for LISTEN. The error says that the server has closed the connection. psycopg has no option for this, so these lines override its internal method wait, and start a thread for each query. Test again after an upgrade. Without a pool, call TimedConnection.connect(url). If you also have our PrimaryConnection, derive this class from that one.
      - <<: *keepalives
        since: *oldest-psycopg
        oldestWith: *oldest-pool
        note: &libpq-keepalives A connection is now closed if its host acknowledges nothing for 10 s, or accepts no data for that long, as in a large COPY that waits for a lock. tcp_user_timeout needs Linux and libpq 12. Without it, a query that was sent to the vanished host still waits. A COMMIT that has failed may still have taken effect.

- id: django
  version: "5.2.20"
  language: python
  worker:
    sources: [django_failover.py, django_database.py, order_service.py]
    package: django
    with: { "psycopg[binary]": "3.3.11" }
  failovers: [demoted, frozen, silent]
  vanishes: true
  healthy: { source: django_healthy.py }
  modes:
    address:
      - <<: *read-only
        form: django
        since: { django: "3.2" }
        oldestWith: &psycopg2 { psycopg2-binary: "2.9.5" }
        note: Django then replaces each connection after 10 s, which is how it gets rid of a read-only one. It does so only between two requests, so a loop of your own must call close_old_connections(). CONN_HEALTH_CHECKS does not help, because a read-only server passes that check. These lines change nothing if you use the option pool, whose max_lifetime has the same purpose.
      - <<: *timeout
        form: django
        failovers: [frozen, silent, vanished]
        since: { django: "4.2", psycopg: "3.1.8" }
        costs: &query-costs { slow: *slow-query, blocking: *slow-query }
        note: So raise that time above your longest query. It applies to all databases and to every command but migrate. The error says that the server has closed the connection. Neither Django nor psycopg has an option for this, so these lines replace an internal method of psycopg 3, and start a thread for each query. Test again after an upgrade.
      - <<: *keepalives
        form: django
        since: { django: "3.2" }
        oldestWith: *psycopg2
        note: *libpq-keepalives

- id: knex
  version: "3.3.0"
  language: js
  worker:
    sources: [knex-failover.mjs, knex-orders.mjs, order-service.mjs, polling.mjs]
    package: knex
    with: { pg: "8.23.1" }
  failovers: [demoted, frozen, silent]
  healthy: { source: knex-healthy.mjs }
  modes:
    address:
      - <<: *read-only
        since: &oldest-knex { knex: "2.0.0", node-postgres: "8.7.3" }
        note: The first write that is refused then renews the whole pool, also if you made its transaction read-only yourself. No transaction is cut short, and nothing is sent again. The lines belong after the creation of your instance of Knex, which they call knex. If yours has another name, such as db, use that. They use internal names of its pool, so test again after an upgrade.
      - <<: *timeout
        since: *oldest-knex
        costs: *query-costs
        note: &knex-timeout So raise that time above your longest query, and run migrations without these lines. They belong after the creation of your instance of Knex, which they call knex. They close the connection, so the server rolls an open transaction back. They use internal names of the driver, so test again after an upgrade.

- id: sequelize
  version: "6.37.8"
  language: js
  worker:
    sources: [sequelize-failover.mjs, sequelize-orders.mjs, order-service.mjs, polling.mjs]
    package: sequelize
    with: { pg: "8.23.1" }
  failovers: [demoted, frozen, silent]
  healthy: { source: sequelize-healthy.mjs }
  modes:
    address:
      - <<: *read-only
        since: &oldest-sequelize { sequelize: "6.29.0", node-postgres: "8.7.3" }
        note: &sequelize-read-only Each read-only connection then fails one write before the pool replaces it. No transaction is cut short, and nothing is sent again. The lines belong after new Sequelize(). They use internal names, so test again after an upgrade.
      - <<: *timeout
        since: *oldest-sequelize
        costs: *query-costs
        note: &sequelize-timeout So raise that time above your longest query, and run migrations without these lines. They belong after new Sequelize(). They close the connection, so the server rolls an open transaction back. They use internal names of the driver, so test again after an upgrade.

- id: pq
  version: v1.12.3
  language: go
  worker:
    sources: [pq-failover.go, pq-orders.go, order-service.go]
    package: github.com/lib/pq
  failovers: [demoted, frozen, silent]
  healthy: { source: pq-healthy.go }
  modes:
    address:
      - form: url
        failovers: [demoted]
        since: { pq: "1.11.0" }
        note: The driver then refuses a server that is read-only when it connects, and PostgreSQL ends all connections before it becomes a standby. Write & in the place of ? if the URL has parameters already, or set PGTARGETSESSIONATTRS=read-write instead. Do not use this for a replica.
      - <<: *read-only
        since: &oldest-pq { pq: "1.10.7" }
        note: db is your sql.DB. Its pool now replaces each connection after 10 s, which is how it gets rid of a read-only one. It waits until the connection is released, so no transaction is cut short.
      - <<: *timeout
        since: *oldest-pq
        costs: *query-costs
        note: So raise that time above your longest query, and do not give this dialer to a Listener. connector is the result of pq.NewConnector(url), and the last line takes the place of sql.Open. A timeout closes the connection, so the server rolls an open transaction back. A context with a deadline is no substitute, because the driver then only asks the silent server to cancel the query.

- id: mysql2
  version: "3.27.0"
  language: js
  worker:
    sources: [mysql2-failover.mjs, mysql2-order.mjs, order-service.mjs, polling.mjs]
    package: mysql2
  failovers: [demoted, frozen, silent]
  healthy: { source: mysql2-healthy.mjs }
  modes:
    address:
      - <<: *read-only
        since: { mysql2: "2.3.3" }
        note: The pool now replaces each connection after 10 s, which is how it gets rid of a read-only one, and the server counts those as aborted. It waits until the connection is released, so await each query before you call connection.release(), and do not call pool.releaseConnection() instead. The lines belong after createPool.
      - <<: *timeout
        since: { mysql2: "2.3.3" }
        costs: *query-costs
        note: So raise that time above your longest query. The lines belong after createPool. They close the connection, so the server rolls an open transaction back. The option timeout of a query is no substitute, because it keeps the silent connection. _command is an internal name, so test again after an upgrade.

- id: knex-mysql2
  version: "3.3.0"
  language: js
  worker:
    sources: [knex-mysql2-failover.mjs, knex-orders.mjs, order-service.mjs, polling.mjs]
    package: knex
    with: { mysql2: "3.27.0" }
  failovers: [demoted, frozen, silent]
  healthy: { source: knex-healthy.mjs }
  modes:
    address:
      - <<: *read-only
        since: &oldest-knex-mysql2 { knex: "2.0.0", mysql2: "2.3.3" }
        note: The first write that is refused then renews the whole pool. No transaction is cut short, and nothing is sent again. The lines belong after the creation of your instance of Knex, which they call knex. If yours has another name, such as db, use that. They use internal names of its pool, so test again after an upgrade.
      - <<: *timeout
        since: *oldest-knex-mysql2
        costs: *query-costs
        note: *knex-timeout

- id: sequelize-mysql2
  version: "6.37.8"
  language: js
  worker:
    sources: [sequelize-mysql2-failover.mjs, sequelize-orders.mjs, order-service.mjs, polling.mjs]
    package: sequelize
    with: { mysql2: "3.27.0" }
  failovers: [demoted, frozen, silent]
  healthy: { source: sequelize-healthy.mjs }
  modes:
    address:
      - <<: *read-only
        since: &oldest-sequelize-mysql2 { sequelize: "6.29.0", mysql2: "2.3.3" }
        note: *sequelize-read-only
      - <<: *timeout
        since: *oldest-sequelize-mysql2
        costs: *query-costs
        note: *sequelize-timeout

- id: sqlalchemy-pymysql
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_pymysql_failover.py, pymysql_engine.py, order_service.py, polling.py]
    package: sqlalchemy
    with: { pymysql: "1.2.4" }
  failovers: [demoted, frozen, silent]
  healthy: { source: sqlalchemy_pymysql_healthy.py }
  modes:
    address:
      - <<: *read-only
        since: { sqlalchemy: "2.0.0" }
        oldestWith: &oldest-pymysql { pymysql: "1.0.2" }
        note: The first write that is refused then renews the whole pool, and nothing is sent again. The lines belong after the creation of your engine. pool_pre_ping does not help, because a read-only server answers the ping.
      - <<: *timeout
        since: { sqlalchemy: "2.0.0" }
        oldestWith: *oldest-pymysql
        costs: *query-costs
        note: So raise read_timeout above your longest query. The lines belong after the creation of your engine. A timeout closes the connection, so the server rolls an open transaction back, and SQLAlchemy renews its pool.

- id: go-mysql-driver
  version: v1.11.0
  language: go
  worker:
    sources: [mysql-failover.go, mysql-orders.go, order-service.go]
    package: github.com/go-sql-driver/mysql
  failovers: [demoted, frozen, silent]
  healthy: { source: mysql-healthy.go }
  modes:
    address:
      - <<: *read-only
        since: { go-mysql-driver: "1.6.0" }
        note: config is your mysql.Config, and a DSN takes rejectReadOnly=true instead. The driver then closes a connection that refuses a write, also in a transaction that you made read-only. Outside a transaction, database/sql sends the refused statement again. That is harmless for a single statement, but a procedure or multiStatements may have done a part of its work.
      - <<: *timeout
        since: { go-mysql-driver: "1.6.0" }
        costs: *query-costs
        note: So raise ReadTimeout above your longest query. config is your mysql.Config, and a DSN takes timeout=5s&readTimeout=3s&writeTimeout=3s instead. A timeout closes the connection, so the server rolls an open transaction back. The query is not sent again.

- id: hikaricp-mysql
  version: "7.1.0"
  language: java
  worker:
    sources: [HikariMysqlFailover.java, MysqlOrders.java, OrderService.java]
    package: com.zaxxer:HikariCP
    with: { "com.mysql:mysql-connector-j": "26.10.0" }
  failovers: [demoted, frozen, silent]
  healthy: { source: HikariMysqlHealthy.java }
  modes:
    address:
      - <<: *read-only
        since: { hikaricp: "6.2.0" }
        oldestWith: { "com.mysql:mysql-connector-j": "8.0.33" }
        note: Each read-only connection then fails one write before the pool replaces it, and nothing is sent again. A pool has only one such override, so if you have your own, add the two codes to it.
      - <<: *timeout
        meets: [time-out, renew-pool]
        since: { hikaricp: "3.4.5" }
        oldestWith: { "mysql:mysql-connector-java": "8.0.21" }
        costs: *query-costs
        note: So raise socketTimeout, which is in milliseconds, above your longest query. The pool checks its old connections one after the other, and now waits 0.5 s for each instead of 5 s, so a pool of 30 needs 15 s. Without a test query, that wait cannot be shorter than a second. The same limit applies while the pool sets up a new connection, so raise it if your server is far away.
