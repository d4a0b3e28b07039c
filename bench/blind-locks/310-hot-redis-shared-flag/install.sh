#!/bin/sh
# Usage, in an empty folder: sh install.sh buggy|control
set -eu
here=$(dirname "$0")
case "${1-}" in
  buggy) version=0.2.1 ;;
  control) version=0.2.2 ;;
  *) echo 'usage: install.sh buggy|control' >&2; exit 2 ;;
esac
cp "$here/worker.py" .
# The library runs only on Python 2. Set PYTHON2 if python2.7 is not on the PATH.
python=$("${PYTHON2:-python2.7}" -c 'import sys; print(sys.executable)')
mkdir -p .venv/bin
ln -s "$python" .venv/bin/python
"$python" -m pip install -q --no-deps --target . redis==2.10.6 "hot-redis==$version"
