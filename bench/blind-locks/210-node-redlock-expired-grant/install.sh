#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy | control) version=5.0.0-beta.2 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.mjs" .
echo '{}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "redlock@$version" ioredis@5
if [ "$1" = control ]; then
  # The report's fix: if the validity is used up, acquire() fails, and its catch block releases the keys.
  file=node_modules/redlock/dist/esm/index.js
  check='if (Date.now() >= start + duration - drift) throw new ExecutionError("The lock has expired.", attempts);'
  sed "s/return new Lock(this, resources, value, attempts,/$check &/" "$file" > patched.js
  grep -q 'The lock has expired' patched.js
  mv patched.js "$file"
fi
