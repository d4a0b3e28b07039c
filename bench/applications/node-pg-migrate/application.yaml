title: node-pg-migrate 8.0.4
kind: a migration
install: npm install node-pg-migrate@8.0.4 pg@8.23.1
run: --on postgresql -- sh -c 'exec node_modules/.bin/node-pg-migrate up ${MISTAKE:+--no-lock}'
mistake:
  what: it runs with `--no-lock`
  question: long-work
