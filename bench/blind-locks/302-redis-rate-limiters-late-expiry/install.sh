#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.2.0 ;;
  control) version=0.3.0 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
# The library needs pydantic 1, and so a Python of its time. Set PYTHON311 if python3.11 is not on the PATH.
"${PYTHON311:-python3.11}" -m venv .venv
.venv/bin/python -m pip install -q "redis-rate-limiters==$version" 'pydantic<2' 'redis<5'
