processes:
  web: .venv/bin/uvicorn main:app --port $PORT
on: managed
data: postgresql
setup: .venv/bin/python migrate.py
requests:
  - send: POST /accounts/1/usage
    body: { units: 25 }
  - send: POST /accounts/1/payments
    headers:
      Idempotency-Key: "{job}"
    body: { cents: 50 }
  - send: POST /accounts
    body: { name: Sample Ltd }
health: /health
