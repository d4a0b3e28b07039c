#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=4.1.0 ;;
  control) version=4.2.0 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
python3 -m venv .venv
.venv/bin/python -m pip install -q "portalocker==$version" redis==8.0.1
