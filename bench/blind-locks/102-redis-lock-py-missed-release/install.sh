#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=1.1.1 ;;
  control) version=1.2.0 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
python3 -m venv .venv
.venv/bin/python -m pip install -q "redis-lock-py==$version" redis==5.2.1
