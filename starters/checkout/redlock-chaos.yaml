command: python shop.py
on: single
data: postgresql
setup: python shop.py migrate
request: POST /buy
# Reports may show the values of rows. Leave this out if your test data is private.
show-values: true
