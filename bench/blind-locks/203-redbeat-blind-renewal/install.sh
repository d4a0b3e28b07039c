#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.13.0 ;;
  control) version=2.0.0 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
# The library does not run on a current Python.
micromamba create -q -y -p "$PWD/.venv" -c conda-forge python=3.7 pip
.venv/bin/python -m pip install -q "celery-redbeat==$version" celery==4.3.0 vine==1.3.0 redis==3.5.3 'importlib-metadata<5'
