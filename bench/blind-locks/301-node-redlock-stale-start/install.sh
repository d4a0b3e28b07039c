#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) fix=no ;;
  control) fix=yes ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.mjs" .
echo '{"private": true}' > package.json
npm install --silent redlock@5.0.0-beta.2 ioredis@5
if [ "$fix" = yes ]; then
  # No release has the fix: count the lease from the attempt that succeeded.
  sed -i -e '/const start = Date.now();/d' \
    -e 's/const { attempts } = await/const { attempts, start } = await/' \
    -e 's/const { vote, stats } = await/const start = Date.now(); &/' \
    -e 's/return { attempts };/return { attempts, start };/' node_modules/redlock/dist/esm/index.js
fi
