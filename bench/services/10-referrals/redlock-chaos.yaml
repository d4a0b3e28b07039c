processes:
  web: node web.js
  worker: node worker.js
on: managed
data: postgresql
setup: node setup.js
request:
  send: POST /referrals
  body: { email: "friend{job}@example.com", code: ADA10 }
