#!/bin/sh
# The entrypoint of the stand-in for redis:7. Options and configuration files are given to the
# server, as in `docker run IMAGE --appendonly yes`. The server runs as the user redis.
set -eu
case $1 in
  -* | *.conf) set -- redis-server "$@" ;;
esac
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
  chown -R redis .
  exec setpriv --reuid redis --regid redis --clear-groups "$@"
fi
exec "$@"
