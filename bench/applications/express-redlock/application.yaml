title: redlock 5.0.0-beta.2, Express 5.3.0
kind: an unchanged service that calls an API under its lock
install: npm install express@5.3.0 ioredis@5.11.1 redlock@5.0.0-beta.2
run: >-
  --on sentinel --env PORT={listen} --env PAYMENTS_URL={work} --call 'POST /charges' --call-key body.account
  --load 'curl -s -X POST http://127.0.0.1:{listen}/accounts/7/invoices' -- node server.mjs
mistake:
  what: the work is not awaited
  question: long-work
