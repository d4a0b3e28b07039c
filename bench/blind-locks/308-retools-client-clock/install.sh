#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.3 ;;
  control) version=0.4.1 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
python3 -m venv .venv
.venv/bin/python -m pip install -q redis
# The lock needs none of the library's other dependencies.
.venv/bin/python -m pip install -q --no-deps "retools==$version"
