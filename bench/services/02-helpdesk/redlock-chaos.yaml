processes:
  web: .venv/bin/gunicorn app:app
on: managed
data: postgresql
setup: .venv/bin/python models.py
request:
  send: POST /teams/support/tickets
  body: { subject: "Printer {job} is jammed" }
