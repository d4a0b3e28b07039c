processes:
  web: ./app web
  worker: ./app worker
on: managed
data: postgresql
setup: ./app migrate
request:
  send: POST /shipments
  body: { reference: "parcel-{job}", postcode: "EC1A 1BB" }
