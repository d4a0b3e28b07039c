processes:
  web: node server.js
  worker: node worker.js
on: managed
data: postgresql
setup: node migrate.js
requests:
  - send: POST /subscribers
    body: { email: "reader{job}@example.com" }
  - send: POST /campaigns
    body: { subject: News, body: Hello }
  - send: POST /feedback
    body: { rating: 4, comment: Useful }
health: /health
