#!/bin/bash
# The entrypoint of the stand-in for mysql:8. If the data folder is empty, it creates the accounts
# and the database that the MYSQL_ variables name, and runs the files in
# /docker-entrypoint-initdb.d. Meanwhile a temporary server listens only on its socket. So, as with
# the public image, no account has logged in yet when the real server starts.
set -euo pipefail
shopt -s nullglob

if [[ $1 == -* ]]; then
  set -- mysqld "$@"
fi
if [[ $1 != mysqld ]]; then
  exec "$@"
fi

if [[ $(id -u) == 0 ]]; then
  chown -R mysql /var/lib/mysql
  HOME=/var/lib/mysql exec setpriv --reuid mysql --regid mysql --clear-groups "$0" "$@"
fi

accounts() {
  local password=${MYSQL_ROOT_PASSWORD:-} host=${MYSQL_ROOT_HOST:-%}
  if [[ -n ${MYSQL_RANDOM_ROOT_PASSWORD:-} ]]; then
    password=$(</proc/sys/kernel/random/uuid)
  fi
  echo "alter user root@localhost identified by '$password';"
  if [[ $host != localhost ]]; then
    echo "create user root@'$host' identified by '$password';"
    echo "grant all on *.* to root@'$host' with grant option;"
  fi
  if [[ -n ${MYSQL_USER:-} && -n ${MYSQL_PASSWORD:-} ]]; then
    echo "create user '$MYSQL_USER'@'%' identified by '$MYSQL_PASSWORD';"
  fi
  if [[ -n ${MYSQL_DATABASE:-} ]]; then
    echo "create database \`$MYSQL_DATABASE\`; use \`$MYSQL_DATABASE\`;"
    if [[ -n ${MYSQL_USER:-} ]]; then echo "grant all on \`$MYSQL_DATABASE\`.* to '$MYSQL_USER'@'%';"; fi
  fi
}

if [[ ! -d /var/lib/mysql/mysql ]]; then
  if [[ -z ${MYSQL_ROOT_PASSWORD:-}${MYSQL_ALLOW_EMPTY_PASSWORD:-}${MYSQL_RANDOM_ROOT_PASSWORD:-} ]]; then
    echo 'A new database needs MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD.' >&2
    exit 1
  fi
  "$@" --initialize-insecure
  "$@" --skip-networking &
  until mysqladmin --user root ping >/dev/null 2>&1; do
    kill -0 $!
    sleep 0.2
  done
  { accounts && cat /dev/null /docker-entrypoint-initdb.d/*.sql && echo 'shutdown;'; } | mysql --user root
  wait
  echo 'MySQL init process done. Ready for start up.'
fi
exec "$@"
