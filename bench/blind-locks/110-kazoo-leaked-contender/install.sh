#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy | control) ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
cp "$here/recipe_$1.py" recipe.py
python3 -m venv .venv
.venv/bin/python -m pip install -q kazoo==2.8.0 six==1.17.0
