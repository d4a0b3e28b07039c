#!/bin/bash
# The entrypoint of the stand-in for mongo:8. If the variables name a root account, a temporary
# server on localhost creates it, and the real one asks for a login.
set -euo pipefail

if [[ $1 == -* ]]; then
  set -- mongod "$@"
fi
if [[ $1 != mongod ]]; then
  exec "$@"
fi

if [[ -n ${MONGO_INITDB_ROOT_USERNAME:-} ]]; then
  if [[ ! -f /data/db/WiredTiger ]]; then
    mongod --bind_ip 127.0.0.1 &
    node --eval '
      const { MONGO_INITDB_ROOT_USERNAME: createUser, MONGO_INITDB_ROOT_PASSWORD: pwd } = process.env;
      require("mongodb").MongoClient.connect("mongodb://127.0.0.1")
        .then((client) => client.db("admin").command({ createUser, pwd, roles: ["root"] }))
        .then(() => process.exit());'
    kill $!
    wait
  fi
  set -- "$@" --auth
fi
exec "$@" --bind_ip_all
