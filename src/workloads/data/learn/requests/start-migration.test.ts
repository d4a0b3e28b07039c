import { expect, it } from 'vitest';
import { EMPTY, recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { migrationIn } from './start-migration.ts';

const MIGRATION = [
  sql('SELECT migrations'),
  sql('CREATE orders'),
  sql('INSERT settings'),
  sql('CREATE leaders'),
];
const SECOND = { by: 'c2', connection: 2 };
const obstacleIn = (...sent: Sent[]) => migrationIn(recorded(...sent))?.obstacle;

it('sees no migration in a start that leaves the schema alone', () => {
  expect(migrationIn(recorded(sql('SELECT migrations'), sql('INSERT workers')))).toBeUndefined();
});

it('times a migration from the first query of its instance to its last change of the schema', () => {
  const sent = recorded(...MIGRATION, sql('SELECT orders')).map(
    ({ reply: _, ...query }, index) => ({ ...query, at: index * 1e9 }),
  );
  expect(migrationIn(sent)).toEqual({ took: 3_000 });
});

it('allows a copy if the other instances only read, or take the lock of the migrations in turn', () => {
  const others = [sql('SELECT settings', SECOND), sql('UPDATE settings', SECOND)];
  expect(obstacleIn(...MIGRATION, redis('HSET', 'queue:meta'), ...others)).toBeUndefined();
});

it.each([
  ['adds a row too', sql('INSERT leaders', SECOND)],
  ['tries in vain to change the row', sql('UPDATE leaders', { ...SECOND, ...EMPTY })],
])('rules a copy out if a table has a row of one instance, and another %s', (_, query) => {
  expect(obstacleIn(...MIGRATION, sql('INSERT leaders'), query)).toMatch(/state in leaders$/);
});

it('rules a copy out if the migration also fills another server', () => {
  expect(obstacleIn(...MIGRATION, redis('LPUSH', 'jobs'), sql('ALTER orders'))).toMatch(
    /another server/,
  );
});
