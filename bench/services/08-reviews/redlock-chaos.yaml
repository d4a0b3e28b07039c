processes:
  web: .venv/bin/gunicorn
on: managed
data: postgresql
setup: .venv/bin/python manage.py migrate
request:
  send: POST /products/kettle/reviews
  body: { submission: "form-{job}", stars: 4 }
  prepare: curl -sSf -c "$COOKIES" -X POST http://127.0.0.1:{listen}/login
