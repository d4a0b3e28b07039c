#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy | control) ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.mjs" .
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --save-exact node-mutex@0.1.7 redis@2.4.2
if [ "$1" = buggy ]; then
  # 0.1.6 could not be had from the registry. Its code differs from 0.1.7 in this condition alone.
  sed -i 's/if locked == 1 then/if locked then/' node_modules/node-mutex/index.js
  grep -q 'if locked then' node_modules/node-mutex/index.js
fi
