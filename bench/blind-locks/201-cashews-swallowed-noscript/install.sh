#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=7.4.3 ;;
  control) version=7.4.4 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
python3 -m venv .venv
.venv/bin/python -m pip install -q "cashews[redis]==$version" redis==6.4.0
