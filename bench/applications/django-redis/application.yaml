title: django-redis 7.0.0, Django 5.2
kind: a lock for each request, beside cache and sessions
install: python3 -m venv env && env/bin/pip install django==5.2.20 django-redis==7.0.0 gunicorn==27.0.1
run: >-
  --on sentinel --load 'curl -s -X POST http://127.0.0.1:{listen}/seats/a1'
  -- env/bin/gunicorn site_with_lock --no-control-socket --workers 2 --bind 127.0.0.1:{listen}
mistake:
  what: "`cache.lock` has no `timeout`"
  question: holder-dies
