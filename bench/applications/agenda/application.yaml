title: Agenda 5.0.0
kind: a job with a lock, on MongoDB
fix: later versions were not tested
install: npm install agenda@5.0.0
run: >-
  --server 'mongod --bind_ip {host} --port {port} --dbpath {folder} --nounixsocket' --env 'MONGODB_URI=mongodb://{server}/jobs'
  -- node worker.mjs
