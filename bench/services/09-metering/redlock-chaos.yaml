processes:
  web: .venv/bin/python api.py
  worker: .venv/bin/python rater.py
on: managed
data: postgresql
setup: .venv/bin/python database.py
request:
  send: POST /accounts/globex/usage
  body: { event_id: "evt-{job}", units: 5 }
