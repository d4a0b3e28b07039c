title: pg-boss 10.3.3
kind: a queue
install: npm install pg-boss@10.3.3
run: --on postgresql --setup 'node worker.mjs migrate' -- node worker.mjs
