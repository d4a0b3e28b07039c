processes:
  web: node server.js
on: managed
data: postgresql
setup: npm run migrate
prepare: >-
  curl -sSf -c "$COOKIES" -H 'Content-Type: application/json'
  -d "{\"email\": \"user$(date +%s%N)@example.com\", \"password\": \"demo-password\"}"
  http://127.0.0.1:{listen}/signup
requests:
  - send: POST /orders
    headers:
      Idempotency-Key: "{job}"
    body: { productId: 1, quantity: 1 }
  - send: POST /products/1/reviews
    body: { stars: 4, body: Sturdy }
  - send: POST /addresses
    body: { street: 1 Example Road, city: Exampleton }
health: /health
