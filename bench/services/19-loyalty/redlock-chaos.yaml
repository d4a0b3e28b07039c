processes:
  web: bin/loyalty
build: go build -o bin/loyalty .
on: managed
data: postgresql
setup: bin/loyalty migrate
requests:
  - send: POST /members/1/points
    body: { points: 10 }
  - send: POST /members/1/vouchers
    body: { campaign: spring }
  - send: POST /members
    body: { nickname: shopper }
health: /health
