processes:
  web: ./app
on: managed
data: postgresql
setup: ./app migrate
request:
  send: POST /links
  body: { url: "https://example.com/articles/{job}" }
