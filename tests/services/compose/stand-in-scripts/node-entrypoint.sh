#!/bin/sh
# The entrypoint of the stand-in for node:26-slim. Arguments that do not start with a program are
# given to Node, so `docker run IMAGE web.js` and `docker run IMAGE --version` both work.
case $1 in
  -*) exec node "$@" ;;
esac
if program=$(command -v "$1") && { [ ! -f "$program" ] || [ -x "$program" ]; }; then
  exec "$@"
fi
exec node "$@"
