processes:
  web: .venv/bin/python main.py
on: managed
data: postgresql
setup: .venv/bin/python migrate.py
request:
  send: POST /wallets/acme/debits
  headers:
    Idempotency-Key: "debit-{job}"
  body: { amount: 25 }
