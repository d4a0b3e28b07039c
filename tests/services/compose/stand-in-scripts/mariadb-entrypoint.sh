#!/bin/bash
# The entrypoint of the stand-in for mariadb:10. If the data folder is empty, it creates the accounts
# and the database that the MARIADB_ variables name.
set -euo pipefail

if [[ $1 == -* ]]; then
  set -- mariadbd "$@"
fi
if [[ $1 != mariadbd ]]; then
  exec "$@"
fi

if [[ $(id -u) == 0 ]]; then
  chown -R mysql /var/lib/mysql
  HOME=/var/lib/mysql exec setpriv --reuid mysql --regid mysql --clear-groups "$0" "$@"
fi

first_statements() {
  printf '%s;\n' 'create database mysql' 'use mysql'
  cat /usr/share/m*/m*_system_tables.sql
  echo 'flush privileges;'
  echo "grant all on *.* to root identified by '${MARIADB_ROOT_PASSWORD:-$MYSQL_ROOT_PASSWORD}' with grant option;"
  echo "create database $MARIADB_DATABASE;"
  if [[ -n ${MARIADB_USER:-} ]]; then
    echo "grant all on $MARIADB_DATABASE.* to $MARIADB_USER identified by '$MARIADB_PASSWORD';"
  fi
}

if [[ ! -d /var/lib/mysql/mysql ]]; then
  first_statements | "$@" --bootstrap --skip-log-bin
fi
exec "$@"
