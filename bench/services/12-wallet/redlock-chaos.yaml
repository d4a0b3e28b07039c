processes:
  web: node server.js
on: managed
data: postgresql
setup: npm run migrate
requests:
  - send: POST /wallets/1/deposits
    body: { cents: 500, memo: top-up }
  - send: POST /wallets/2/withdrawals
    body: { cents: 200, memo: cash }
  - send: POST /wallets/3/transfers
    body: { cents: 100, to: 4, memo: rent }
health: /health
