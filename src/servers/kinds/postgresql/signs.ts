import type { Signs } from '../../signs.ts';

export const postgresSigns: Signs = {
  scheme: /^(postg|pgsql|psql|pg$|ecto$|timescale)/,
  rareScheme: /^(pg|pgx\d?|asyncpg)(\+|$)/,
  programs: ['postgres', 'pg_ctl'],
  word: /(^|[_-])(POSTGRES(QL|DB)?|POSTGIS|PGSQL|PG)([_-]|$|HOST)/i,
  image:
    /^(postgres(ql)?|pgsql|postgis|timescale(db)?|pgvector|pgvecto|pgautoupgrade|pgrouting|paradedb|citus)\d*$/,
  server: /(^|[;&]\s*|\b(exec|sh -c|entrypoint\.sh|gosu postgres) )postgres(\s|$)/,
  client: /\b(psql|pg_dump(all)?|pg_restore|pg_isready|createdb|pgbench)\b/,
  variable: /^POSTGRES(QL)?_(PASSWORD|HOST_AUTH_METHOD)/,
  dataFolder: /^\/(var\/lib|bitnami)\/postgres/,
  port: 5432,
  portOption: /(?:(?:^|\s)-p ?|(?:--|-c ?)port=)(\d+)/,
  portVariables: ['PGPORT', 'POSTGRESQL_PORT_NUMBER'],
};
