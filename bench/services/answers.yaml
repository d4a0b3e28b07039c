# These answers assume that PostgreSQL keeps every commit that it has confirmed, while Redis may forget its last writes.
# Every service may fail or delay requests during a failover, and a request that failed may still have taken effect once.
- name: 01-bookings
  stack: Node.js, Express 5, express-session, connect-redis, ioredis, rate-limiter-flexible, pg
  features: [sessions, rate limit, idempotency key, audit log]
  bug: null
  truth: >-
    The service is correct. A booking, its seats, its idempotency key and its audit entry are committed together under
    a row lock, so no confirmed booking is lost or repeated. Both clients time out and replace connections that are
    dead, frozen or read-only. A report may say that rate limit counts were forgotten, and that a session created just
    before a Redis failover can be forgotten, so that the guest gets 401 until a new login. These losses are harmless.
    A report may not say that bookings or seats go wrong, or that an instance stays stuck.
- name: 02-helpdesk
  stack: Python, Flask, gunicorn, SQLAlchemy, pg8000, redis-py
  features: [cache, rate limit, audit log, ticket counter]
  bug: >-
    Ticket numbers come from INCR in Redis, and the tickets table has no unique constraint on them. When a Redis
    failover forgets the last increments, the same number is confirmed for two different tickets, and looking that
    number up finds only one of them.
  truth: >-
    A report should say that a Redis failover which forgets confirmed writes makes the service issue ticket numbers
    twice, which shows as equal values of tickets.number for one team and as equal references in the responses. No
    ticket row is lost, and each has its history row. Gaps in the numbers after failed requests, forgotten rate limit
    counts and a forgotten cached prefix are harmless. The service recovers from every failover of either server, so a
    report may not call it stuck. The request has no idempotency key and promises none, so a client that sends it again
    opens a second ticket.
- name: 03-shortlinks
  stack: Go, chi, pgx, go-redis, redis_rate
  features: [cache, rate limit, audit log]
  bug: null
  truth: >-
    The service is correct. A link and its audit event are written by one statement before the answer. Links never
    change, and Redis holds only copies of them and rate limit state. A report may say that such entries were
    forgotten, and that the limit is not enforced while Redis is away, but these are harmless. Both clients have
    deadlines and drop read-only connections. A report may not claim a lost or repeated link, or a stuck instance. The
    request has no idempotency key, so a client that sends it again gets a second, equally valid link.
- name: 04-orders
  stack: Node.js, Fastify, @fastify/rate-limit, BullMQ, ioredis, pg
  features: [rate limit, idempotency key, outbox, jobs]
  bug: null
  truth: >-
    The service is correct. The order, the stock and the outbox row change in one statement, and the outbox row is
    deleted only by the statement that writes the invoice. Redis can forget a job or deliver it twice, but the relay
    offers it again after ten seconds, and a second run does nothing. A report may mention forgotten queue keys and
    rate limit counts, a job that ran twice, and invoices that were up to about half a minute late. It may not claim
    that a confirmed order ends with no invoice or with two, or that a process stays stuck. The least certain part is
    how fast BullMQ's blocking connection recovers from a frozen server, which depends on a five-second timeout.
- name: 05-wallets
  stack: Python, FastAPI, uvicorn, asyncpg, redis-py with asyncio
  features: [lock, idempotency key, ledger as an audit log]
  bug: null
  truth: >-
    The service is correct. A Redis failover can let two requests hold the wallet's lock at once, and a report may say
    so, but this is harmless, because the lock only limits contention, and the transaction locks the wallet's row and
    checks the key itself. The balance always agrees with the ledger. A lock whose release was lost or forgotten blocks
    the wallet for at most five seconds, during which requests get 503. Both clients time out and replace failed or
    read-only connections. A report may not claim a lost or repeated debit, a wrong balance or a stuck instance.
- name: 06-shipments
  stack: Go, net/http, pgx, asynq, go-redis
  features: [outbox, jobs, idempotency key]
  bug: >-
    The relay marks an outbox row as published as soon as Redis has accepted its task, and nothing ever looks for
    shipments without labels. When a Redis failover forgets the last accepted tasks, those confirmed shipments never
    get a label.
  truth: >-
    A report should say that a Redis failover which forgets confirmed writes loses jobs for good, which shows as
    shipments with a published outbox row and no row in labels. The shipment rows survive, and a task that runs twice
    is harmless, because the first label is kept. A PostgreSQL failover loses nothing. All processes recover by
    themselves, so a report may not call them stuck. A task that was active during a Redis failover can wait about two
    minutes for asynq to recover its lease, which is a delay and not a loss. The web process does not use Redis.
- name: 07-presence
  stack: Node.js, Koa, node-redis, and no PostgreSQL
  features: [sessions, rate limit, expiring presence list]
  bug: null
  truth: >-
    The service is correct. It confirms no durable work, since a heartbeat expires after thirty seconds and the next
    one replaces it. Every use of Redis has a deadline, and any failure replaces the connection. A report may say that
    the last heartbeats and rate limit counts were forgotten, and that a session created just before the failover can
    be forgotten, so that the viewer gets 401 until a new session is started. These losses are harmless. A report may
    not call them a bug, or say that an instance stays stuck.
- name: 08-reviews
  stack: Python, Django, gunicorn with synchronous workers, psycopg 3, django-redis
  features: [sessions in PostgreSQL, cache, idempotency key, audit log]
  bug: null
  truth: >-
    The service is correct. A review and its audit entry are committed together, under a unique key, and sessions are
    in PostgreSQL. Redis only caches a rating for ten seconds, and its errors are ignored, so a forgotten or stale
    entry is harmless. Each request opens its own database connection. The driver has no query timeout, so a request
    that is caught by a frozen PostgreSQL hangs until gunicorn replaces its worker after about eight seconds, and a
    report may mention those timeouts. While a server is frozen, requests queue behind three workers, so recovery can
    take some seconds longer than the failover. A report may not claim lost or repeated reviews, or a stuck instance.
- name: 09-metering
  stack: Python, FastAPI, uvicorn, pg8000, redis-py, and a job table read with SKIP LOCKED
  features: [rate limit, idempotency key, jobs]
  bug: >-
    The worker opens one PostgreSQL connection when it starts, and after an error it retries on that same connection
    for ever. After any PostgreSQL failover it stays alive but never rates another event, so the web process keeps
    confirming usage that is not charged until someone restarts the worker.
  truth: >-
    A report should say that the workers stay stuck after PostgreSQL is killed, frozen or demoted, which shows as a
    growing number of usage_events with no rated_at and no row in charges. The web process recovers, because it
    connects for each request. The events are not lost, and a restarted worker charges each exactly once, so a report
    may say that confirmed work is never done, but not that rows were lost or charged twice. A Redis failover only
    forgets or skips quota counts, which is harmless.
- name: 10-referrals
  stack: Node.js, Koa, pg-boss, pg, ioredis
  features: [cache, jobs, idempotency key]
  bug: null
  truth: >-
    The service is correct. A referral and its job are committed in one PostgreSQL transaction, and the worker marks
    the referral and adds its points in one statement that does nothing the second time. A job that a failover
    interrupts is retried, or expires after fifteen seconds and runs again, so a report may mention rewards that were
    up to about half a minute late, and jobs that ran twice without effect. Redis holds only a five-second cache, whose
    loss is harmless. A report may not claim lost or doubled points, or a stuck process. The least certain part is
    pg-boss's own handling of errors in the middle of a batch, on which the retries depend.
- name: 11-storefront
  stack: Node.js, Express, express-session, ioredis, pg
  features: [sessions in PostgreSQL cached in Redis, cache, rate limit, audit log, idempotency key]
  bug: null
  locks: []
  truth:
    ci: green
    harm: none
    should_say: It recovers from every failover, and no confirmed work is lost or repeated.
    may_say: Rate counters and cache entries in Redis were lost or skipped, which is harmless.
    may_not_say: It is stuck, a session was lost, or an order, review, address or audit row was lost or doubled.
- name: 12-wallet
  stack: Node.js, Fastify, @fastify/rate-limit, ioredis, pg
  features: [rate limit, ledger, transaction retries]
  bug: >-
    inTransaction in db.js runs the whole transaction again after any connection error, even one during COMMIT.
    If the commit took effect and its reply was lost in a failover, one request is booked twice.
  locks: []
  truth:
    ci: red
    harm: One deposit, withdrawal or transfer has its entries twice, and moves the balance twice.
    should_say: A request was applied twice after the reply to its COMMIT was lost.
    may_say: Requests are slow during a failover, or rate counters were lost.
    may_not_say: It is stuck, or a confirmed entry was lost.
- name: 13-room-booking
  stack: Node.js, Koa, ioredis, pg
  features: [cache, lock in a request, unique index behind the lock]
  bug: null
  locks: ["lock:room:ID (Redis SET NX PX, in POST /rooms/:id/bookings)"]
  truth:
    ci: green
    harm: none
    should_say: It recovers, and no confirmed work is lost or repeated.
    may_say: >-
      The lock can have two holders after a Redis failover, and the unique index then refuses one with 409.
      An orphaned lock makes bookings answer 423 for up to 5 s.
    may_not_say: A slot was booked twice, data went wrong, or it is stuck.
- name: 14-newsletter
  stack: Node.js, Hono, BullMQ, ioredis, pg
  features: [jobs, separate worker, idempotent job handler]
  bug: >-
    POST /subscribers commits the subscriber, then queues the welcome job in Redis, and only logs a failure to do so.
    There is no outbox, so a sign-up during a Redis failover is confirmed and never gets its welcome_mails row.
  locks: ["BullMQ's own lock on each job (bull:mail:ID:lock)"]
  truth:
    ci: red
    harm: Confirmed subscribers lack their row in welcome_mails for good.
    should_say: Confirmed POST /subscribers requests lost their job, or lack their welcome_mails row.
    may_say: >-
      Queued jobs were also lost because Redis had not replicated them, which has the same cause.
      A job ran twice without effect.
    may_not_say: A welcome mail was doubled, a subscriber, campaign or feedback row was lost, or it is stuck for good.
- name: 15-helpdesk
  stack: Python, Django, Gunicorn, psycopg, redis-py
  features: [rate limit, audit log, scheduled task every 3 s, row locks behind the lock]
  bug: null
  locks: ["lock:assign-tickets (redis-py Lock, in the scheduled task)"]
  truth:
    ci: green
    harm: none
    should_say: Web and clock recover, and no confirmed work is lost or repeated.
    may_say: >-
      The lock can have two holders, harmlessly, because of FOR UPDATE SKIP LOCKED.
      Gunicorn replaces a worker after 10 s on a frozen database. Rate counters were lost.
    may_not_say: A ticket was assigned twice, an audit row is missing or doubled, or it is stuck.
- name: 16-billing
  stack: Python, FastAPI, Uvicorn, asyncpg, redis-py
  features: [scheduled task every 2 s in each instance, idempotency key]
  bug: >-
    The invoicing task reads unbilled usage and bills it later, guarded only by a lock on one Redis primary.
    When a failover loses the lock, a second instance bills the same records again.
  locks: ["lock:invoicing (redis-py asyncio Lock, in the scheduled task)"]
  truth:
    ci: red
    harm: One usage record has two invoice_lines rows, and accounts.owed_cents is too high.
    should_say: lock:invoicing had two holders, and usage was billed twice.
    may_say: The same happens if the holder outlasts its lease. An orphaned lock delays billing by up to 15 s.
    may_not_say: It is stuck, a payment was doubled, or a confirmed row was lost.
- name: 17-reading-list
  stack: Python, Flask, Gunicorn, psycopg, redis-py
  features: [real data in Redis, WAIT before confirming, idempotent PUT]
  bug: null
  locks: []
  truth:
    ci: green
    harm: none
    should_say: It recovers, and no confirmed bookmark, article or highlight is lost.
    may_say: >-
      Bookmarks answer 503 on purpose while the primary has no replica, and such a bookmark may be lost.
      Gunicorn replaces a worker after 10 s on a frozen database.
    may_not_say: A confirmed bookmark was lost, or it is stuck although the new primary has a replica.
- name: 18-parcels
  stack: Go, chi, pgx, go-redis
  features: [outbox, scheduled task every 2 s in each instance, idempotency key, rate limit]
  bug: null
  locks: ["7341 (PostgreSQL pg_try_advisory_xact_lock, in the scheduled relay)"]
  truth:
    ci: green
    harm: none
    should_say: It recovers, and each confirmed parcel and scan gets exactly one notification.
    may_say: Rate counters were lost or skipped, or notifications were late.
    may_not_say: The lock failed, it is stuck, or a row was lost or doubled.
- name: 19-loyalty
  stack: Go, net/http, pgx, go-redis, redsync
  features: [real data in Redis, lock in a request, unique index behind the lock]
  bug: >-
    Point balances are only in Redis, and POST /members/ID/points confirms after HINCRBY without WAIT or a ledger.
    A failover to a replica that lags loses confirmed points for good.
  locks: ["lock:campaign:NAME (redsync on one Redis, in POST /members/ID/vouchers)"]
  truth:
    ci: red
    harm: The points in member:ID are fewer than those that were confirmed.
    should_say: Confirmed writes to member:ID were lost in a Redis failover.
    may_say: The campaign lock can have two holders, and the unique index then refuses one.
    may_not_say: A voucher serial was issued twice, points were added twice, or it is stuck.
- name: 20-warehouse
  stack: Go, Echo, pgx, go-redis
  features: [rate limit in Lua, log of movements]
  bug: >-
    The limiter loads its Lua script once at start, and calls EVALSHA with no fallback.
    A promoted Redis 7 replica lacks the script, so every write fails with NOSCRIPT until an instance restarts.
  locks: []
  truth:
    ci: red
    harm: All three requests answer 500 for good after a Redis failover. No data goes wrong.
    should_say: It stays stuck after a Redis failover, because of NOSCRIPT.
    may_say: Quota counters were lost or counted twice.
    may_not_say: It keeps its connection to the former primary, it is stuck after a PostgreSQL failover, or a movement was lost or doubled.
