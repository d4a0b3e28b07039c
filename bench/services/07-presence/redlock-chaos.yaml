processes:
  web: node server.js
on: managed
request:
  send: POST /heartbeats
  body: { page: handbook }
  prepare: curl -sSf -c "$COOKIES" -X POST http://127.0.0.1:{listen}/sessions
