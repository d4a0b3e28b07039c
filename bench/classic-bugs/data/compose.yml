# Without a registry, set the images to those of `redlock-chaos images build redis postgres`.
services:
  redis:
    extends: { file: ../compose.yml, service: redis }
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    user: "999:999"
    entrypoint: [sh, -c]
    command:
      - |
        [ -d /tmp/db ] || initdb --pgdata=/tmp/db --username=shop --no-sync --locale=C --wal-segsize=1
        echo 'host all all all trust' >/tmp/db/pg_hba.conf
        exec postgres -D /tmp/db -h 0.0.0.0 -k '' -F -c timezone=GMT -c jit=off
    expose: [5432]
