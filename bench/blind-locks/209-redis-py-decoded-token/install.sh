#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=2.10.5 ;;
  control) version=3.0.1 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
# The library does not run on a current Python.
micromamba create -q -y -p "$PWD/.venv" -c conda-forge python=3.7 pip
.venv/bin/python -m pip install -q "redis==$version"
