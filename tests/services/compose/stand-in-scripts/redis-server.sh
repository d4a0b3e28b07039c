#!/bin/sh
# The public image compiles Redis with protected mode off, so that other containers can connect
# without a password. This wrapper gives the installed server the same default, which the user's
# options and configuration file can still change.
server=/usr/local/libexec/redis-server
case ${1:---} in
  -v | --version | -h | --help) exec $server "$@" ;;
  --*) exec $server --protected-mode no "$@" ;;
esac
file=$1
shift
if grep -qi '^ *protected-mode' "$file"; then
  exec $server "$file" "$@"
fi
exec $server "$file" --protected-mode no "$@"
