#!/bin/bash
# The entrypoint of the stand-in for postgres:15. If the data folder is empty, it creates the user
# and the database that the POSTGRES_ variables name, and runs the files in
# /docker-entrypoint-initdb.d. Meanwhile a temporary server listens only on its socket. So, as with
# the public image, `pg_isready` can succeed in the container before anybody can connect over TCP.
set -euo pipefail
shopt -s nullglob

if [[ $1 == -* ]]; then
  set -- postgres "$@"
fi
if [[ $1 != postgres || ${2:-} == --version || ${2:-} == --help ]]; then
  exec "$@"
fi

if [[ $(id -u) == 0 ]]; then
  mkdir -p "$PGDATA"
  chown -R postgres "$PGDATA" /run/postgresql
  chmod 700 "$PGDATA"
  HOME=/var/lib/postgresql exec setpriv --reuid postgres --regid postgres --clear-groups "$0" "$@"
fi

# A variable may also be given as the name of a file, as in POSTGRES_PASSWORD_FILE.
for name in POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB; do
  file=${name}_FILE
  if [[ -n ${!file:-} ]]; then
    export "$name=$(<"${!file}")"
  fi
done
export POSTGRES_USER=${POSTGRES_USER:-postgres}
export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}

run_sql() {
  PGHOST='' psql --no-psqlrc --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" "$@"
}

create_cluster() {
  local method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  if [[ -z ${POSTGRES_PASSWORD:-} && $method != trust ]]; then
    echo 'A new database needs POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust.' >&2
    exit 1
  fi
  local options
  eval "options=(${POSTGRES_INITDB_ARGS:-})"
  initdb --username "$POSTGRES_USER" --pwfile <(printf '%s\n' "${POSTGRES_PASSWORD:-}") \
    --auth-local trust --auth-host "$method" "${options[@]}"
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
}

run_init_file() {
  echo "Running $1"
  case $1 in
    *.sql) run_sql --dbname "$POSTGRES_DB" --file "$1" ;;
    *.sql.gz) gzip --decompress --stdout "$1" | run_sql --dbname "$POSTGRES_DB" ;;
    *.sh) if [[ -x $1 ]]; then "$1"; else set +u && source "$1" && set -u; fi ;;
    *) echo "Ignored $1, which is neither SQL nor a shell script." ;;
  esac
}

if [[ ! -s $PGDATA/PG_VERSION ]]; then
  create_cluster
  pg_ctl start --wait --options "$(printf '%q ' "${@:2}" -c listen_addresses=)"
  if [[ $POSTGRES_DB != postgres ]]; then
    run_sql --dbname postgres --set name="$POSTGRES_DB" <<<'create database :"name"'
  fi
  for file in /docker-entrypoint-initdb.d/*; do
    run_init_file "$file"
  done
  pg_ctl stop --wait --mode fast
  echo 'PostgreSQL init process complete; ready for start up.'
fi
exec "$@"
