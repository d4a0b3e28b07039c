# A list, with what counts as each symptom, was fixed before any of its reports was run. The first
# two lists have two reports for each symptom.

# The first list.
- name: pgqueuer-stuck-job
  list: 1
  report: https://github.com/janbjorge/pgqueuer/issues/475
  symptom: { names: [delivery:overdue, liveness], scenario: kill-holder }
  options:
    &postgres-queue [
      --on,
      postgresql-single,
      --setup,
      "{worker} setup",
      --delivery,
      at-least-once,
      --job-deadline,
      20s,
    ]
  buggy: ["0.25.0", limited]
  control: ["0.25.1", limited]
  worker:
    &pgqueuer {
      sources: [pgqueuer_app.py, work_address.py],
      package: pgqueuer,
      with: { asyncpg: "0.30.0", aiohttp: "3.9.5" },
    }
- name: bull-stuck-after-reconnect
  list: 1
  report: https://github.com/OptimalBits/bull/issues/1873
  symptom: { names: [liveness] }
  options: &redis-queue [--on, single, --delivery, at-least-once, --job-deadline, 20s]
  buggy: ["3.18.0"]
  control: ["3.18.0", patient]
  worker: { sources: [bull-app.mjs, work-address.mjs], package: bull, with: { ioredis: "4.27.9" } }

- name: taskiq-lost-job
  list: 1
  report: https://github.com/taskiq-python/taskiq-redis/pull/82
  symptom: { names: [delivery:overdue], scenario: kill-holder }
  options: *redis-queue
  buggy: ["1.0.5"]
  control: ["1.0.8", reclaim]
  worker:
    {
      sources: [taskiq_app.py, work_address.py],
      package: taskiq-redis,
      with: { taskiq: "0.11.17", aiohttp: "3.9.5" },
    }
- name: dramatiq-lost-job
  list: 1
  report: https://github.com/Bogdanp/dramatiq/issues/64
  symptom: { names: [delivery:overdue], scenario: kill-holder }
  options: *redis-queue
  buggy: ["1.0.0"]
  control: ["1.2.0", reclaim]
  worker:
    { sources: [dramatiq_app.py, work_address.py], package: dramatiq, with: { redis: "2.10.6" } }

- name: arq-cron-twice
  list: 1
  report: https://github.com/python-arq/arq/issues/196
  symptom: { names: [once-per] }
  options: [--on, single, --once-per, 5s]
  buggy: ["0.19.1"]
  control: ["0.20"]
  worker:
    sources: [arq_app.py, work_address.py]
    package: arq
    with: { aioredis: "1.3.1", pydantic: "1.10.13", aiohttp: "3.8.6" }
    runtime: python-3.7
- name: pgqueuer-long-job-twice
  list: 1
  report: https://github.com/janbjorge/pgqueuer/issues/430
  symptom: { names: [mutual-exclusion, continuity], scenario: long-work }
  options: *postgres-queue
  buggy: ["0.21.1"]
  control: ["0.24.0"]
  worker: *pgqueuer

- name: pg-boss-early-stop
  list: 1
  report: https://github.com/timgit/pg-boss/issues/421
  symptom: { names: [delivery:overdue], scenario: deploy }
  options: *postgres-queue
  buggy: ["9.0.3"]
  control: ["9.0.3", await-stopped]
  worker: { sources: [pg-boss-app.mjs, work-address.mjs], package: pg-boss }
- name: graphile-locked-after-deploy
  list: 1
  report: https://github.com/graphile/worker/issues/526
  symptom: { names: [delivery:overdue], scenario: deploy-timeout }
  options: *postgres-queue
  buggy: ["0.16.6"]
  control: ["0.16.6", abort]
  worker: { sources: [graphile-app.mjs, work-address.mjs], package: graphile-worker }

- name: coredis-kept-after-error
  list: 1
  report: https://github.com/alisaifee/coredis/pull/370
  symptom: { names: [residue, liveness], scenario: work-fails }
  options: [--on, single]
  buggy: ["6.6.1"]
  control: ["6.7.0"]
  worker:
    { sources: [coredis_app.py, work_address.py], package: coredis, with: { aiohttp: "3.9.5" } }
- name: pglocks-kept-after-error
  list: 1
  report: https://github.com/Xof/django-pglocks/issues/21
  symptom: { names: [residue, liveness], scenario: work-fails }
  options: [--on, postgresql-single, --setup, "{worker} setup"]
  buggy: ["1.0.4"]
  control: ["1.0.4", outside]
  worker:
    sources: [django_pglocks_app.py, work_address.py]
    package: django-pglocks
    with: { django: "4.2.16", dj-database-url: "2.2.0", psycopg2-binary: "2.9.10", six: "1.17.0" }

# The second list. Each symptom was reproduced without redlock-chaos, and its control lacked it.
# An instance stops working, while its process lives.
- name: bullmq-stops
  list: 2
  report: https://github.com/taskforcesh/bullmq/issues/2466
  summary: A worker takes no more jobs after it has lost its connection.
  symptom: { names: [liveness] }
  options: *redis-queue
  buggy: ["5.7.12"]
  control: ["5.7.14"]
  worker: { sources: [bullmq-app.mjs, work-address.mjs], package: bullmq }
- name: celery-stops
  list: 2
  report: https://github.com/celery/celery/issues/8030
  summary: A worker takes no more tasks after Redis has restarted.
  symptom: { names: [liveness] }
  options: [--on, single]
  buggy: ["5.2.7"]
  control: ["5.2.7", alone]
  worker:
    sources: [celery_app.py, work_address.py]
    package: celery
    with: { kombu: "5.2.4", redis: "4.3.6" }

# A job is lost or stuck.
- name: arq-stuck-job
  list: 2
  report: https://github.com/python-arq/arq/issues/402
  summary: The job of a killed worker stays stuck for far longer than its timeout.
  symptom: { names: [delivery:overdue] }
  options: &patient-redis-queue [--on, single, --delivery, at-least-once, --job-deadline, 30s]
  buggy: ["0.25.0", backups]
  control: ["0.25.0"]
  worker:
    sources: [arq_queue_app.py, work_address.py]
    package: arq
    with: { redis: "4.6.0", aiohttp: "3.9.5" }
- name: kombu-stuck-job
  list: 2
  report: https://github.com/celery/kombu/issues/1190
  summary: Messages that were not acknowledged are never delivered again.
  symptom: { names: [delivery:overdue, residue:no-expiry] }
  options: *patient-redis-queue
  buggy: ["4.6.8"]
  control: ["4.6.11"]
  worker:
    sources: [kombu_app.py, work_address.py]
    package: kombu
    with: { redis: "3.5.3", importlib-metadata: "4.13.0" }
    runtime: python-3.7

# A job or a scheduled tick runs twice.
- name: bullmq-twice
  list: 2
  report: https://github.com/taskforcesh/bullmq/issues/2876
  summary: A scheduled job runs more than once in its period.
  symptom: { names: [once-per] }
  options: [--on, single, --once-per, 5s]
  buggy: ["5.21.2"]
  control: ["5.58.7"]
  worker: { sources: [bullmq-scheduler-app.mjs, work-address.mjs], package: bullmq }
- name: apscheduler-twice
  list: 2
  report: https://github.com/agronholm/apscheduler/issues/864
  summary: A long job is started again while it still runs.
  symptom: { names: [mutual-exclusion, continuity], scenario: long-work }
  options: [--on, postgresql-single, --setup, "{worker} setup"]
  buggy: ["4.0.0a4"]
  control: ["4.0.0a6"]
  worker:
    sources: [apscheduler_app.py, work_address.py]
    package: apscheduler
    with:
      { "sqlalchemy[asyncio]": "2.0.36", asyncpg: "0.30.0", anyio: "4.6.2.post1", aiohttp: "3.9.5" }

# A lock is never released, or blocks the others for far too long.
- name: redis-lock-blocked
  list: 2
  report: https://github.com/errorception/redis-lock/pull/4
  summary: A key that nobody holds blocks the lock until it times out.
  symptom: { names: [residue, liveness] }
  options: [--on, single]
  buggy: ["0.0.2"]
  control: ["0.0.4"]
  worker:
    sources: [redis-lock-app.mjs, work-address.mjs]
    package: redis-lock
    with: { redis: "3.1.2" }
- name: node-resque-blocked
  list: 2
  report: https://github.com/actionhero/node-resque/pull/285
  summary: The lock of a job is never freed.
  symptom: { names: [residue, liveness] }
  options: [--on, single]
  buggy: ["5.5.4"]
  control: ["5.5.5"]
  worker:
    sources: [node-resque-app.mjs, work-address.mjs]
    package: node-resque
    with: { ioredis: "4.27.9" }

# Two instances hold a lock, or lead, at once.
- name: single-beat-two-leaders
  list: 2
  report: https://github.com/ybrs/single-beat/pull/18
  summary: Two instances run the process at once.
  symptom: { names: [mutual-exclusion, release:foreign-overwrite, release:foreign-renewal] }
  options: [--on, single]
  buggy: ["0.2.1"]
  control: ["0.4.1"]
  worker:
    sources: [single_beat_app.py, work_address.py]
    package: single-beat
    with: { tornado: "4.5.3", redis: "3.5.3" }
    runtime: python-3.7
- name: redis-py-two-holders
  list: 2
  report: https://github.com/redis/redis-py/issues/621
  summary: Two instances are inside the lock at once.
  symptom: { names: [mutual-exclusion, grant:no-grant] }
  options: [--on, single]
  buggy: ["2.10.6"]
  control: ["3.0.1"]
  worker: { sources: [redis_py_app.py, work_address.py], package: redis, runtime: python-3.7 }

# The third list has three reports whose bugs need Sentinel or Cluster. Each symptom was reproduced
# without redlock-chaos, and its control lacked it. Their first tests ran every situation, and
# counted any failure of `liveness`. The kinds of failover were fixed before they were tested again.
- name: ioredis-silent-primary
  list: 3
  report: https://github.com/redis/ioredis/issues/1314
  summary: A client misses a failover while its connection to the old primary hangs.
  symptom: { failover: frozen }
  options: &sentinel-recovery [--on, sentinel, --only, recovery, --require, recovery]
  buggy: ["4.26.0"]
  control: ["4.27.9", detector]
  worker:
    { sources: [ioredis-sentinel-app.mjs, recurring-job.mjs, work-address.mjs], package: ioredis }
- name: redis-py-old-primary
  list: 3
  report: https://github.com/redis/redis-py/issues/3874
  summary: A client retries the dead primary, and does not ask the sentinels again.
  # The primary must fail during a command. A freeze ensures that, and a kill does not.
  symptom: { failover: frozen }
  options: *sentinel-recovery
  buggy: ["7.1.0"]
  control: ["7.1.0", impatient]
  worker: { sources: [redis_py_sentinel_app.py, work_address.py], package: redis }
- name: node-redis-old-slots
  list: 3
  report: https://github.com/civitai/civitai/pull/1953
  summary: A client of a cluster never finds the replica that has replaced a dead primary.
  symptom: { failover: killed }
  options: &cluster-recovery [--on, cluster, --only, recovery, --require, recovery]
  buggy: ["4.7.0"]
  control: ["4.7.0", rediscover]
  worker:
    { sources: [node-redis-cluster-app.mjs, recurring-job.mjs, work-address.mjs], package: redis }

# The fourth list has six reports of a program that does not work again after a failover. Each
# symptom was reproduced without redlock-chaos, and its control recovered from the same failover.
- name: go-redis-read-only
  list: 4
  report: https://github.com/redis/go-redis/issues/790
  summary: A client keeps its connections to a demoted primary, and every write fails.
  symptom: { failover: demoted }
  options: [--on, managed, --only, recovery, --require, recovery, --request, POST /visits]
  buggy: [v6.12.0+incompatible]
  control: [v6.15.9+incompatible]
  worker: { sources: [go-redis-service.go], package: github.com/go-redis/redis }
- name: pyrate-limiter-lost-script
  list: 4
  report: https://github.com/vutran1710/PyrateLimiter/issues/182
  summary: A rate limiter fails on every call, because the new primary lacks its script.
  symptom: { failover: killed }
  options: [--on, managed, --only, recovery, --require, recovery]
  buggy: ["3.7.0"]
  control: ["3.7.0", reload]
  worker:
    sources: [pyrate_limiter_app.py, work_address.py]
    package: pyrate-limiter
    with: { redis: "5.0.8" }
- name: django-rq-silent-sentinel
  list: 4
  report: https://github.com/rq/django-rq/issues/302
  summary: Requests hang on a silent sentinel, although a timeout is set.
  symptom: { failover: frozen-with-sentinel }
  options: [--on, sentinel, --only, recovery, --require, recovery, --request, POST /exports]
  buggy: ["1.2.0"]
  control: ["1.3.0"]
  worker:
    sources: [django_rq_service.py]
    package: django-rq
    with: { django: "2.2.28", rq: "0.13.0", redis: "3.5.3" }
    runtime: python-3.7
- name: bullmq-ended-connection
  list: 4
  report: https://github.com/taskforcesh/bullmq/issues/4378
  summary: A worker takes no more jobs after the sentinels were briefly unreachable.
  # It showed when the primary died while the sentinels were down for 8 s, and not when it died
  # after their restart.
  symptom: { failover: sentinels-restart }
  options: *sentinel-recovery
  buggy: ["5.81.2"]
  control: ["5.81.3"]
  worker: { sources: [bullmq-sentinel-app.mjs, work-address.mjs], package: bullmq }
- name: ioredis-unfollowed-redirect
  list: 4
  report: https://github.com/redis/ioredis/issues/2075
  summary: Commands that are batched automatically keep getting `MOVED` from the former primary.
  symptom: { failover: planned }
  options: *cluster-recovery
  buggy: ["6.0.0"]
  control: ["6.0.0", unbatched]
  worker: { sources: [ioredis-autopipeline-app.mjs, work-address.mjs], package: ioredis }
- name: go-redis-wrong-shard
  list: 4
  report: https://github.com/redis/go-redis/issues/3806
  summary: A sharded subscription reconnects to a random node, and gets no more messages.
  # By chance, an instance may reconnect to the right node.
  symptom: { failover: subscription-killed }
  options: *cluster-recovery
  buggy: [v9.19.0]
  control: [v9.20.1]
  worker: { sources: [go-redis-subscriber.go], package: github.com/redis/go-redis/v9 }

# The fifth list has reports of failovers on MySQL and PostgreSQL, as a search gave them. Their kinds
# of failover come from the reports, and no symptom was reproduced before the first test.
- name: hikari-read-only
  list: 5
  report: https://github.com/brettwooldridge/HikariCP/issues/1971
  summary: A pool keeps its connections to a demoted MySQL, and every write fails.
  symptom: { failover: demoted }
  options:
    &mysql-recovery [--on, mysql, --only, recovery, --require, recovery, --request, POST /orders]
  buggy: ["5.0.1"]
  control: ["6.2.1", evict]
  worker:
    sources: [HikariMysqlService.java, OrderService.java]
    package: com.zaxxer:HikariCP
    with: { "mysql:mysql-connector-java": "8.0.30" }
- name: mysql2-read-only
  list: 5
  report: https://github.com/sidorares/node-mysql2/pull/4075
  summary: A pool hands out a connection again after it has got MySQL's read-only error.
  symptom: { failover: demoted }
  options: *mysql-recovery
  buggy: ["3.17.1"]
  control: ["3.17.2"]
  worker: { sources: [mysql2-service.mjs, order-service.mjs], package: mysql2 }
- name: mysql-removed-node
  list: 5
  report: https://github.com/mysqljs/mysql/issues/1061
  summary: A cluster of pools has no server left after MySQL has crashed and come back.
  symptom: { failover: killed }
  options: *mysql-recovery
  # This release needs `timers.enroll`, which Node.js 24 has removed.
  buggy: ["2.6.2"]
  control: ["2.6.2", restore]
  worker: { sources: [mysql-cluster-service.mjs, order-service.mjs], package: mysql }
- name: pgjdbc-endless-check
  list: 5
  report: https://github.com/pgjdbc/pgjdbc/issues/1556
  summary: The check of a connection to the former PostgreSQL primary ignores its timeout, and hangs.
  # The reporter's primary vanished. Of the kinds that `recovery` plays, a freeze is the nearest.
  symptom: { failover: frozen }
  options: &postgres-recovery [--on, postgresql, --only, recovery, --require, recovery]
  buggy: ["42.2.6"]
  control: ["42.2.7"]
  worker: { sources: [PgjdbcRecorder.java], package: org.postgresql:postgresql }
# These two were also listed, but remain untested, since their affected releases could not be
# installed:
# - https://github.com/formancehq/go-libs/pull/601, v5.0.2 against v5.1.0, in `demoted`
# - https://github.com/acaloiaro/neoq/pull/128, v0.65.0 against v0.66.0, in `killed`
# The next two of the search were added for that reason, before any report of this list was tested.
- name: pg-listen-no-listen
  list: 5
  report: https://github.com/andywer/pg-listen/issues/14
  summary: A subscriber gets no more notifications after PostgreSQL has ended its connection.
  symptom: { failover: killed }
  options: *postgres-recovery
  buggy: ["1.2.0"]
  control: ["1.3.0"]
  worker:
    { sources: [pg-listen-app.mjs, work-address.mjs], package: pg-listen, with: { pg: "7.9.0" } }
- name: postgres-js-lost-listener
  list: 5
  report: https://github.com/porsager/postgres/issues/490
  summary: Of several listeners on one channel, only the last works again after a lost connection.
  symptom: { failover: killed }
  options: *postgres-recovery
  buggy: ["3.3.0"]
  control: ["3.3.1"]
  worker: { sources: [postgres-js-app.mjs, work-address.mjs], package: postgres }

# These guided the work on the product, and belong to no list.
- name: bullmq-closing-unrenewed
  report: https://github.com/taskforcesh/bullmq/issues/2258
  symptom: { names: [continuity:dropped-at-shutdown] }
  options: *redis-queue
  buggy: ["4.12.7"]
  control: ["4.12.8"]
  worker: { sources: [bullmq-app.mjs, work-address.mjs], package: bullmq }
- name: saq-killed-job-lost
  report: https://github.com/tobymao/saq/issues/127
  symptom: { names: [delivery:overdue], scenario: kill-holder }
  options: *redis-queue
  buggy: ["0.12.8"]
  control: ["0.13.2"]
  worker:
    {
      sources: [saq_app.py, work_address.py],
      package: saq,
      with: { redis: "4.6.0", aiohttp: "3.9.5" },
    }
- name: knex-migration-twice
  report: https://github.com/knex/knex/issues/4495
  symptom: { names: [delivery:repeated] }
  options: [--on, postgresql-single, --setup, "{worker} setup", --delivery, at-most-once]
  buggy: ["0.21.12"]
  control: ["0.21.12", transaction]
  worker: { sources: [knex-app.mjs, work-address.mjs], package: knex, with: { pg: "8.11.3" } }
