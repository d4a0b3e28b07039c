processes:
  web: bin/warehouse
build: go build -o bin/warehouse .
on: managed
data: postgresql
setup: bin/warehouse migrate
requests:
  - send: POST /items/bolt-m6/receipts
    body: { quantity: 10 }
  - send: POST /items/bolt-m6/picks
    body: { quantity: 2 }
  - send: POST /items/nut-m6/write-offs
    body: { quantity: 1 }
health: /health
