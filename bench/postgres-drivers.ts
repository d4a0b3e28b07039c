/**
 * `node bench/postgres-drivers.ts`: compares the statements and errors that the proxy reads from
 * four drivers with the log of PostgreSQL 15 or later.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { HistoryEvent } from '../src/model/event.ts';
import { withProxiedPostgres } from '../src/servers/kinds/postgresql/proxy/proxied-postgres.fixture.ts';
import { shortenedSql, withoutValues } from '../src/servers/kinds/postgresql/proxy/statement.ts';
import { composePath } from '../src/servers/runtime/package-root.ts';
import { buildWorker } from './harness/build-worker.ts';

const DRIVERS = [
  ['psycopg_statements.py', 'psycopg[binary]', '3.3.11'],
  ['pg-statements.mjs', 'pg', '8.23.1'],
  ['pgx-statements.go', 'github.com/jackc/pgx/v5', 'v5.13.0'],
  ['JdbcStatements.java', 'org.postgresql:postgresql', '42.7.8'],
] as const;

interface LogLine {
  readonly pid: number;
  readonly message: string;
  readonly error_severity: string;
  readonly state_code?: string;
}

/** Each driver uses one session, which it begins with LISTEN. */
const loggedIn = (file: string): string[] => {
  const lines = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line): LogLine => JSON.parse(line));
  const session = lines.find(({ message }) => message.includes('listen news'))?.pid;
  return lines
    .filter(({ pid }) => pid === session)
    .flatMap(({ message, error_severity: severity, state_code: code = '' }) => {
      const sql = /^(?:statement|execute [^:]+): (.*)/s.exec(message)?.[1];
      if (severity === 'ERROR') return code;
      return sql === undefined ? [] : shortenedSql(withoutValues(sql));
    });
};

const proxiedIn = (lines: readonly HistoryEvent[]): string[] => {
  const replies = new Map(
    lines.flatMap((line) => (line.type === 'reply' ? [[line.request, line]] : [])),
  );
  return lines.flatMap((line) => {
    // The steps of the protocol have shapes in lower case.
    if (line.type !== 'request' || /^[a-z]/.test(line.shape)) return [];
    const { text, error } = replies.get(line.id) ?? assert.fail(`${line.text} has no reply`);
    return text.startsWith('skipped') ? [] : [line.text, ...(error ? [text.slice(0, 5)] : [])];
  });
};

for (const [source, name, version] of DRIVERS) {
  const worker = buildWorker({ sources: [source], package: name, with: {} }, version);
  const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
  using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  const logging = `-c log_statement=all -c log_parameter_max_length=0 -c logging_collector=on -c log_destination=jsonlog -c log_directory=${folder} -c log_filename=server`;
  const compose = join(folder, 'compose.yml');
  writeFileSync(compose, readFileSync(composePath(), 'utf8').replace('-c jit=off', logging));
  await withProxiedPostgres(
    { compose, key: '', tables: 'create table items (id int primary key, note text)' },
    async ({ addressOf, lines }) => {
      const { host, port } = addressOf('c1');
      const env = {
        LOCK_TTL_MS: '0',
        DATABASE_URL: `postgresql://postgres@${host}:${port}/postgres`,
        JDBC_DATABASE_URL: `jdbc:postgresql://${host}:${port}/postgres?user=postgres`,
      };
      await promisify(execFile)(worker.path, { env: { ...process.env, ...env } });
      const proxied = proxiedIn(lines());
      const history = JSON.stringify(lines());
      assert.deepEqual(proxied, loggedIn(join(folder, 'server.json')));
      assert.match(history, /"notification".*"DELETE 3"/);
      assert.doesNotMatch(history, /secret|unreadable/);
      console.log(
        `${name} ${version}: all ${proxied.length} statements and errors agree with the server's log`,
      );
    },
  );
}
