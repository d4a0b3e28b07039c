import { expect, it } from 'vitest';
import { withoutRows } from './server-logs.ts';

const PG = '2027-01-04 22:59:12.457 UTC [61]';
const MYSQL = '2027-01-04T22:59:12.457550Z';
const MARIADB = '2027-01-04  9:59:12';
const MONGO = '{"t":{"$date":"2027-01-04T22:59:12.844+00:00"},"s":"I",  "c":"COMMAND",';
const OLD_MONGO = '2020-01-04T22:59:12.844+0000 I  COMMAND ';

it.each([
  {
    product: 'PostgreSQL',
    kept: [
      'Success. You can now start the database server',
      `${PG} LOG:  database system is ready to accept connections`,
      `${PG} LOG:  could not bind IPv4 address "0.0.0.0": Address already in use`,
      `${PG} FATAL:  password authentication failed for user "shop"`,
    ],
    rows: [
      `${PG} ERROR:  invalid input syntax for type integer: "ann LOG:  ann"`,
      `${PG} DETAIL:  Key (email)=(ann) already exists.`,
      `${PG} LOG:  statement: insert into customers values ('ann', '`,
      "\tFATAL:  ann')",
      `${PG} LOG:  duration: 0.1 ms  execute <unnamed>: select 'ann'`,
      ' ann | 1',
      'ann'.repeat(10_000_000),
    ],
  },
  {
    product: 'MySQL',
    kept: [`${MYSQL} 0 [System] [MY-010931] [Server] mysqld: ready for connections.`],
    rows: [
      `${MYSQL}\t    8 Query\tinsert into t values ('ann')`,
      "values ('ann');",
      `${MYSQL} 9 [ERROR] [MY-010584] [Repl] Worker 1 failed; Duplicate entry 'ann' for key 'e'`,
    ],
  },
  {
    product: 'MariaDB',
    kept: [`${MARIADB} 0 [Note] mariadbd: ready for connections.`],
    rows: [
      `${MARIADB} 5 [Warning] Unsafe statement written. Statement: delete from t where e='ann'`,
    ],
  },
  {
    product: 'MongoDB',
    kept: [`${MONGO}"ctx":"initandlisten","msg":"Failed","attr":{"error":"No space left"}}`],
    rows: [`${MONGO}"ctx":"conn3","msg":"Slow query","attr":{"filter":{"ctx":"main","e":"ann"}}}`],
  },
  {
    product: 'MongoDB 4.2',
    kept: [`${OLD_MONGO} [main] Automatically disabling TLS 1.0`],
    rows: [`${OLD_MONGO} [conn3] command d.t command: find { filter: { e: "ann" } }`],
  },
])('keeps what $product says of itself, and no row', ({ kept, rows }) => {
  const lines = withoutRows([...kept, ...rows].join('\n')).split('\n');
  expect(lines.slice(0, kept.length)).toEqual(kept);
  expect(lines.filter((line) => line.includes('ann')).map((line) => line.slice(0, 99))).toEqual([]);
});

it('leaves the log of another program alone', () => {
  const log = '1:M 04 Jan 2027 22:59:12.904 # Redis is now ready to exit\nERROR: no such file\n';
  expect(withoutRows(log)).toBe(log);
});
