processes:
  web: node server.js
  worker: node worker.js
on: managed
data: postgresql
setup: node migrate.js
request:
  send: POST /orders
  headers:
    Idempotency-Key: "{job}"
  body: { sku: tea, quantity: 1 }
