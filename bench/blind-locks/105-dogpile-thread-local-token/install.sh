#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.9.0 ;;
  control) version=0.9.1 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
# The library does not run on a current Python.
micromamba create -q -y -p "$PWD/.venv" -c conda-forge python=3.7 pip
.venv/bin/python -m pip install -q "dogpile.cache==$version" redis==3.4.1 decorator==4.4.2
