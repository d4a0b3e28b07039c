#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.29.2 ;;
  control) version=0.29.3 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.mjs" .
echo '{}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts "kysely@$version" pg@8
