processes:
  web: node server.js
on: managed
data: postgresql
setup: node migrate.js
request:
  send: POST /events/summer-fair/bookings
  headers:
    Idempotency-Key: "{job}"
  body: { seats: 2 }
  prepare: curl -sSf -c "$COOKIES" -X POST http://127.0.0.1:{listen}/login
