/**
 * Sends statements that fail, as an application does that catches a duplicate key. Each has a value
 * that must not reach the run's folder. It prints nothing, and exits with 0 if all of them fail.
 */
import mysql from 'mysql2/promise';
import pg from 'pg';

const url = process.env.DATABASE_URL;
const isMysql = url.startsWith('mysql');
const client = isMysql ? await mysql.createConnection(url) : new pg.Client(url);
if (!isMysql) await client.connect();

const failing = [
  "insert into secrets values ('PRIVATE-VALUE'), ('PRIVATE-VALUE')",
  "selec 'PRIVATE-VALUE'",
  // MariaDB has a warning of its own for a query that is interrupted while it sorts.
  "set statement max_statement_time = 0.05 for select seq from seq_1_to_100000000 where concat(seq) <> 'PRIVATE-VALUE' order by -seq limit 1",
];
await client.query('create temporary table secrets (email varchar(40) primary key)');
for (const statement of failing) {
  const hasFailed = await client.query(statement).then(() => false, () => true);
  if (!hasFailed) process.exitCode = 1;
}
await client.end();
