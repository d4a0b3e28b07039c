# The clients of docs/guide-failover.md. `notes` has an entry for each mode that the client supports.
# A report prints that note below the settings, so it should say what they cost.
- id: ioredis
  version: "6.2.0"
  language: js
  worker: { sources: [ioredis-failover.mjs, order-service.mjs], package: ioredis }
  notes:
    address: &ioredis socketTimeout must be longer than your longest blocking command. A command that got no reply is sent again, so it may run twice.
    sentinel: *ioredis
    cluster: *ioredis

- id: node-redis
  version: "6.4.0"
  language: js
  worker: { sources: [node-redis-failover.mjs, order-service.mjs], package: redis }
  notes:
    address: We found no option that makes node-redis give up a busy connection, so these lines try a write every 3 s and reconnect if it fails. That fails the commands in flight. Use another client for blocking commands and subscriptions.
    sentinel: The client then asks the sentinels for the primary every 3 s, and pings one each second.
    cluster: We found no option that makes node-redis give up a busy connection, so these lines ping each primary every second and reconnect if that fails. That fails the commands in flight. Use another client for blocking commands.

- id: redis-py
  version: "8.2.1"
  language: python
  worker: { sources: [redis_py_failover.py, order_service.py], package: redis }
  notes:
    address: &redis-py socket_timeout must be longer than your longest blocking command. A command that is retried after a timeout may run twice.
    sentinel: *redis-py
    cluster: *redis-py

- id: go-redis
  version: v9.24.1
  language: go
  worker: { sources: [go-redis-failover.go], package: github.com/redis/go-redis/v9 }
  notes:
    address: &go-redis ReadTimeout must be longer than your slowest command or script.
    sentinel: *go-redis
    cluster: ReadTimeout must be longer than your slowest command or script. A busy client then asks for the cluster's slots every 3 s.

- id: lettuce
  version: 7.9.0.RELEASE
  language: java
  worker: { sources: [LettuceFailover.java, OrderService.java], package: "io.lettuce:lettuce-core" }
  notes:
    address: We found no option that makes Lettuce give up an open connection, so these lines try a write every 3 s and reconnect if it fails. A command in flight may then run twice. Use another client for blocking commands.
    sentinel: A MasterReplica connection listens to the sentinels, which a plain one asks only when it connects. The timeout must be longer than your longest blocking command, and also limits the first connection of a JVM that is still starting.
    cluster: The timeout must be longer than your longest blocking command, and also limits the first connection of a JVM that is still starting. Each refresh connects to every node.

- id: redisson
  version: "4.8.0"
  language: java
  worker: { sources: [RedissonFailover.java, OrderService.java], package: "org.redisson:redisson" }
  notes:
    address: Each connection then sends a PING every 3 s, which finds a silent server. We found no option for READONLY, so the other lines try a write every 3 s, and close all connections if it gets that error.
    sentinel: Each connection then sends a PING every 3 s.
    cluster: The client then asks for the cluster's nodes each second.

- id: bullmq
  version: "6.9.0"
  language: js
  isQueue: true
  worker:
    sources: [bullmq-failover.mjs, order-service.mjs, work-address.mjs]
    package: bullmq
    with: { ioredis: "6.2.0" }
  notes:
    address: &bullmq Pass this ioredis connection to each Queue and Worker. socketTimeout must be longer than drainDelay, and than the 10 s for which a worker may wait for a delayed job.
    sentinel: *bullmq
    cluster: *bullmq

- id: celery
  version: "5.7.0"
  language: python
  isQueue: true
  worker:
    sources: [celery_failover.py, order_service.py, work_address.py]
    package: celery
    with: { "kombu[redis]": "5.7.0", redis: "8.2.1" }
  notes:
    address: &celery Set these in the workers and in each program that sends tasks. A task that is sent again after a timeout may run twice. A worker can still crash if it loses its connection while it acknowledges a task. A result backend has its own settings, which were not measured.
    sentinel: *celery

- id: node-postgres
  version: "8.23.1"
  language: js
  worker: { sources: [pg-failover.mjs, order-service.mjs], package: pg }
  notes:
    address: query_timeout must be longer than your longest query. The pool then replaces each connection after 10 s, which is how it gets rid of a read-only or silent one.

- id: sqlalchemy
  version: "2.1.10"
  language: python
  worker:
    sources: [sqlalchemy_failover.py, order_service.py]
    package: sqlalchemy
    with: { "psycopg[binary]": "3.3.11" }
  notes:
    address: These lines are for psycopg 3. A write in a transaction that you made read-only also renews the pool. They set no time limit for a query that is already waiting.

- id: hikaricp
  version: "7.1.0"
  language: java
  worker:
    sources: [HikariFailover.java, OrderService.java]
    package: com.zaxxer:HikariCP
    with: { "org.postgresql:postgresql": "42.7.15" }
  notes:
    address: socketTimeout is in seconds, and must be longer than your longest query. Each read-only connection fails one write before the pool replaces it.
