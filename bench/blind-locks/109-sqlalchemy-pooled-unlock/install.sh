#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy | control) ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
cp "$here/sessions_$1.py" sessions.py
python3 -m venv .venv
.venv/bin/python -m pip install -q sqlalchemy==2.1.11 greenlet==3.5.6 asyncpg==0.32.0
