/**
 * The rows of the table that are judged by their data. A row is a form in forms.mjs, and a column
 * is a way to start its database.
 */
import { join } from 'node:path';

const RACE = 'data:race';
const STALE = 'data:stale-holder';

const CAUSES: Readonly<Record<string, readonly string[]>> = {
  'release-before-commit': [RACE, STALE],
  'read-before-lock': [RACE, STALE],
  'wrong-key': [RACE],
  'plain-lock': [STALE],
  'checks-owner': [STALE],
  'fenced-ignored': [STALE],
  fenced: [],
  conditional: [],
  'for-update': [],
  'voucher-unlocked': [RACE],
  'voucher-lock-inside': [RACE, STALE],
  'voucher-lock-outside': [STALE],
  'no-transaction': ['data:half-done'],
};

export const BOX_OFFICE = join(import.meta.dirname, 'box-office.mjs');
export const INVARIANTS = [
  'select seats + (select count(*) from tickets) = 500 from shows',
  'select count(*) <= 1 from redemptions',
];

const SERVERS = {
  data: ['--infra', 'local', '--on', 'single', '--data', 'postgresql'],
  mysql: ['--infra', 'local', '--on', 'single', '--data', 'mysql'],
  docker: ['--infra', 'docker', '--on', 'single', '--data', 'postgresql'],
  stack: [
    '--stack',
    join(import.meta.dirname, 'compose.yml'),
    '--env',
    'REDIS_URL=redis://{redis}',
    '--env',
    'DATABASE_URL=postgresql://shop@{db}/postgres',
  ],
};
const CALL = [
  ...[
    '--setup',
    `node '${BOX_OFFICE}' migrate`,
    '--env',
    'PORT={listen}',
    '--load',
    'curl -s -X POST http://127.0.0.1:{listen}/',
  ],
  ...INVARIANTS.flatMap((query) => ['--verify-sql', query]),
];

export const DATA_CELLS = Object.entries(CAUSES).flatMap(([form, causes]) =>
  Object.entries(form === 'release-before-commit' ? SERVERS : { data: SERVERS.data }).map(
    ([way, servers]) => ({
      lock: form,
      way,
      args: [...servers, ...CALL, '--', 'node', BOX_OFFICE, form],
      expected: { exitCode: causes.length > 0 ? 1 : 0, causes },
    }),
  ),
);
