processes:
  web: .venv/bin/gunicorn helpdesk.wsgi --bind 127.0.0.1:$PORT --workers 2 --timeout 10
  clock: .venv/bin/python manage.py assign_tickets
on: managed
data: postgresql
setup: .venv/bin/python manage.py migrate && .venv/bin/python manage.py loaddata demo
requests:
  - send: POST /tickets
    body: { subject: Cannot sign in }
  - send: POST /tickets/1/comments
    body: { body: Looking into it }
  - send: POST /tickets/1/time
    body: { minutes: 5 }
health: /health
