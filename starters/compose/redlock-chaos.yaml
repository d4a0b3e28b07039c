# The test starts an isolated copy of these services, with two instances each of web and worker.
stack: compose.yaml
# It runs in a container of web, so this machine needs none of the shop's packages.
setup: node migrate.js
request: POST /orders
# Reports may show the values of rows. Leave this out if your test data is private.
show-values: true
