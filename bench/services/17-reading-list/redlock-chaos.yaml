processes:
  web: .venv/bin/gunicorn app:app
on: managed
data: postgresql
setup: .venv/bin/flask init-db
requests:
  - send: PUT /readers/demo/bookmarks/mark-{job}
    body: { article: 1, page: 3 }
  - send: POST /articles
    body: { title: On tea, url: /articles/tea }
  - send: POST /readers/demo/highlights
    body: { article: 1, quote: Start here }
health: /health
