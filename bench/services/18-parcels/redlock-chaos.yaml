processes:
  web: bin/parcels
build: go build -o bin/parcels .
on: managed
data: postgresql
setup: bin/parcels migrate
requests:
  - send: POST /parcels
    headers:
      Idempotency-Key: "{job}"
    body: { destination: South depot }
  - send: POST /parcels/1/scans
    body: { depot: East }
  - send: POST /parcels/1/claims
    body: { reason: damaged }
health: /health
