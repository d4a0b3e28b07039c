command: python shop.py
on: single
data: postgresql
setup: python shop.py migrate
env:
  PORT: "{listen}"
load: curl -s -X POST http://127.0.0.1:{listen}/buy
# Each unit is in stock or sold.
verify-sql: select units + (select count(*) from orders) = 1000 from stock
