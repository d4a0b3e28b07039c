processes:
  web: node server.js
on: managed
data: postgresql
setup: npm run migrate
requests:
  - send: POST /rooms/1/bookings
    body: { team: design }
  - send: POST /rooms/1/waitlist
    body: { team: sales }
  - send: POST /rooms/2/faults
    body: { description: The screen flickers }
health: /health
