#!/bin/sh
export PATRONI_NAME="$CONTENDER" PATRONI_ETCD3_HOSTS="$(echo "$ETCD_ENDPOINTS" | sed 's#http://##g')"
export PATH="$(pg_config --bindir):$PATH"
# PostgreSQL refuses to run as root.
exec unshare --map-user postgres --map-group postgres env/bin/patroni "$CONFIG"
