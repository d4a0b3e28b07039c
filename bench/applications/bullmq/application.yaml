title: BullMQ 6.9.0
kind: a queue
install: npm install bullmq@6.9.0 ioredis@5.11.1
run: --on sentinel -- node worker.mjs
mistake:
  what: "`lockRenewTime` is longer than `lockDuration`"
  question: long-work
