import { expect, it } from 'vitest';
import { errorsFor } from './errors.ts';
import { describeStatement, recordOf, withoutValues } from './statement.ts';

it.each([
  [
    "update t1 set a = 'it''s', b = E'\\'x' where c = 1.5 and d = $12;",
    'update t1 set a = ?, b = ? where c = ? and d = $12',
  ],
  ['select $$a$$, $x$ $$ b $x$, "o\'1"\n from t', 'select ?, ?, "o\'1" from t'],
  ["select /* a /* b */ it's */ 'c' -- d's\n, 'cut off", 'select ? , ?'],
])('leaves out the values of %s', (sql, text) => expect(withoutValues(sql)).toBe(text));

it('gives a statement one shape whatever its values, and another for another condition', () => {
  const shapeOf = (condition: string): string =>
    describeStatement(`delete from locks where ${condition}`).shape;
  expect(shapeOf('id in (-1, 2)')).toBe(shapeOf('id in (3)'));
  const branch = ' WHEN (id = 1) THEN 2';
  expect(shapeOf(`CASE${branch.repeat(3)} END`)).toBe(shapeOf(`CASE${branch} END`));
  expect(shapeOf('id = 1')).not.toBe(shapeOf("id = 1 and owner = 'a'"));
});

it.each([
  ['select pg_advisory_unlock(1)', []],
  ['rollback', []],
  ['commit', ['serialization-failure']],
  ['select pg_advisory_lock(1)', ['statement-timeout', 'deadlock', 'lock-timeout']],
  [
    'select from t for update skip locked',
    ['statement-timeout', 'serialization-failure', 'read-only'],
  ],
])('offers %s only the errors that it can get', (sql, errors) =>
  expect(errorsFor(describeStatement(sql), 'open')).toEqual(['terminated-backend', ...errors]),
);

it('offers no serialization failure to a transaction without a table', () =>
  expect(errorsFor(describeStatement('commit'), 'open', false)).toEqual(['terminated-backend']));

it.each(["select 'O\\'Brien', 'from secret'", "select E'a'\n'b\\'c', 'secret(1)'"])(
  'hides what may be a value in %j',
  (sql) => expect(JSON.stringify(describeStatement(sql))).not.toMatch(/secret|Brien/i),
);

it('keeps the traits of a statement whose end is hidden', () =>
  expect(describeStatement("select from t where a like $1 escape '\\' for update")).toMatchObject({
    sql: 'select from t where a like $1 escape ? …',
    writes: true,
  }));

it.each([
  ['with a as (select 1) insert into t select * from a; select f()', true],
  ['insert into t values (1); commit', false],
  ['call transfer(1)', false],
  ['vacuum t', false],
])('knows whether %s can be put into a transaction', (sql, fits) =>
  expect(describeStatement(sql).fitsTransaction).toBe(fits),
);

it('records what a long statement does in the middle that its text lacks', () => {
  const columns = Array.from({ length: 30 }, (_, index) => `o.column_${index}`).join(', ');
  const { text, traits } = recordOf(
    describeStatement(`SELECT ${columns}, pay(o.id), ${columns} FROM orders o`),
  );
  expect(text).not.toContain('pay');
  expect(traits).toMatchObject({ reads: ['orders'], hasUnknownEffects: true });
});

it('does not know the effects of a statement whose hidden end has another table', () => {
  const { traits } = describeStatement(
    "select from a where x like $1 escape '\\' union select from b",
  );
  expect(traits).toMatchObject({ reads: ['a'], hasUnknownEffects: true });
});
