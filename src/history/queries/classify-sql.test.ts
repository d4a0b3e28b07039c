import { describe, expect, it } from 'vitest';
import { classifySql } from './classify-sql.ts';

const traitsOf = (sql: string) => classifySql(sql).traits;

it.each([
  'SELECT pay(id) FROM orders WHERE id = ?',
  'WITH r AS (SELECT pay(?)) SELECT * FROM r',
  'SELECT id FROM orders WHERE coalesce(pay (id), ?) > ?',
  'SELECT id FROM orders ORDER BY billing.pay(id)',
  'SELECT billing.lower(name) FROM orders',
  'SELECT billing . lower(name) FROM orders',
  'SELECT "Count"(id) FROM orders',
  'SELECT totals[?:pay(id)] FROM orders',
  'SELECT json_pay(id) FROM orders',
  'SELECT DISTINCT ON (id) pay(id) FROM orders',
  'SELECT * FROM orders o, LATERAL pay(o.id) p',
  'SELECT * FROM orders JOIN pay(?) AS (id int) USING (id)',
  'SELECT setval(?, max(id)) FROM orders',
  'SELECT * INTO archive FROM orders',
  'UPDATE orders SET total = pay(id)',
  'INSERT INTO receipts (id) VALUES (pay(?))',
  'SET @paid = pay(?)',
  'CALL pay(?)',
  'DO ?',
  'EXECUTE payment(?)',
  'TRUNCATE orders',
  'WITH gone AS (DELETE FROM carts RETURNING *) SELECT count(*) FROM gone',
  'WITH due AS (SELECT id FROM orders) UPDATE bills SET paid = true FROM due',
  'SELECT id FROM orders; UPDATE stock SET units = ?',
  'BEGIN; UPDATE orders SET paid = true; UPDATE stock SET units = ?; COMMIT',
])('does not know the effects of %s', (sql) => expect(traitsOf(sql).hasUnknownEffects).toBe(true));

describe('a read in the style of', () => {
  it.each([
    ['Django', 'SELECT COUNT(*) AS "__count" FROM "t" WHERE UPPER("t"."a"::text) LIKE UPPER(?)'],
    ['Django', 'SELECT ? AS "a" FROM "t" WHERE (NOT ("t"."id" IN (?, ?)) AND EXISTS(SELECT ?))'],
    ['Django', 'SELECT DATE_TRUNC(?, "t"."at" AT TIME ZONE ?), SUM("n") FILTER (WHERE ?) FROM "t"'],
    ['Django', 'SELECT ("t"."a")::numeric(?, ?), ("t"."b")::varchar(?) FROM "t" GROUP BY (?)'],
    ['SQLAlchemy', 'SELECT CAST(t.a AS NUMERIC(?, ?)), coalesce(t.b, $1::VARCHAR(?)) FROM t'],
    ['SQLAlchemy', 'WITH RECURSIVE up(id, n) AS (SELECT id, ? FROM t) SELECT max(n) FROM up'],
    ['SQLAlchemy', 'SELECT v.id FROM t JOIN (VALUES (?), (?)) AS v (id) ON (v.id = t.id)'],
    ['Knex', 'select row_number() over (partition by ("a") order by "b") from "t" limit ($1)'],
    ['Knex', 'select jsonb_path_query_first("a", $1), "update" from "t" where "id" = any($2)'],
    ['Prisma', 'SELECT COALESCE(JSONB_AGG(JSONB_BUILD_OBJECT(?, "a")), ?) FROM "public"."t"'],
    ['Prisma', 'SELECT "a" FROM "public"."t" WHERE ("id") IN (SELECT ("id") FROM "t") OFFSET $1'],
    ['Rails', 'SELECT ? AS one FROM "t" WHERE LOWER("t"."mail") = LOWER($1) LIMIT $2'],
    [
      'Rails',
      'SELECT t.* FROM t USE INDEX (by_a) WHERE MATCH (a) AGAINST (?) ORDER BY FIELD(a, ?)',
    ],
    ['Hibernate', 'select t1_0.id from t t1_0, (values (?)) v(id) fetch first (?) rows only'],
    ['Hibernate', 'select extract(year from a), cast(b as timestamp(?)), pg_catalog.now() from t'],
  ])('%s stays a plain read: %s', (_, sql) => {
    expect(traitsOf(sql)).toMatchObject({ use: 'read', reads: expect.arrayContaining(['t']) });
    expect(traitsOf(sql).hasUnknownEffects).toBeUndefined();
  });
});

it.each([
  ['INSERT INTO a (x) SELECT lower(x) FROM b ON CONFLICT (x) DO UPDATE SET x = ?', ['a'], ['b']],
  ['INSERT INTO a (x) VALUES (?) ON DUPLICATE KEY UPDATE x = VALUES(x)', ['a'], []],
  ['INSERT IGNORE a (x) SELECT x FROM b', ['a'], ['b']],
  ['UPDATE a SET x = now() FROM b WHERE a.id = b.id RETURNING (x)', ['a'], ['b']],
  ['UPDATE a JOIN b USING (id) SET b.x = (SELECT x FROM c)', ['a', 'b'], ['c']],
  ['DELETE FROM a USING b WHERE a.id = b.id', ['a'], ['b']],
  ['DELETE b FROM a JOIN b USING (id)', ['a', 'b'], []],
  ['MERGE INTO a USING b ON a.id = b.id WHEN NOT MATCHED THEN INSERT (x) VALUES (?)', ['a'], ['b']],
  ['BEGIN; UPDATE a SET x = ?; COMMIT', ['a'], []],
])('knows what %s writes and reads', (sql, writes, reads) => {
  expect(traitsOf(sql)).toMatchObject({ use: 'write', writes, reads });
  expect(traitsOf(sql).hasUnknownEffects).toBeUndefined();
});

it.each([
  ['SELECT a FROM t FOR NO KEY UPDATE OF t SKIP LOCKED', { rowLock: 'update', skipsLocked: true }],
  ['SELECT a FROM t FOR KEY SHARE', { rowLock: 'share' }],
  ['SELECT a FROM t LOCK IN SHARE MODE', { rowLock: 'share' }],
  ['SELECT "for update" FROM t', {}],
  ['SELECT pg_try_advisory_xact_lock(hashtext(a)) FROM t', { takesLock: 'transaction' }],
  ['SELECT GET_LOCK(a, ?) FROM t', { takesLock: 'session' }],
  ['SELECT RELEASE_LOCK(a) FROM t', { releasesLock: true }],
])('knows the locks of %s', (sql, locks) => {
  const { target: _, ...traits } = traitsOf(sql);
  expect(traits).toEqual({ use: 'read', verb: 'SELECT', reads: ['t'], writes: [], ...locks });
});

it.each([
  ['START TRANSACTION', { use: 'control', verb: 'START', transaction: 'begin' }],
  ['ROLLBACK', { use: 'control', verb: 'ROLLBACK', transaction: 'rollback' }],
  ['ROLLBACK TO SAVEPOINT a', { use: 'control', verb: 'ROLLBACK' }],
  ['END', { use: 'commit', verb: 'END' }],
  ['SET @@SESSION.sql_mode = CONCAT(@@sql_mode, ?)', { use: 'chatter', verb: 'SET' }],
])('knows that %s does no work', (sql, traits) => expect(traitsOf(sql)).toEqual(traits));

describe('the housekeeping of a pool', () => {
  const RESET = 'SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL';

  it.each([
    RESET,
    'SET SESSION AUTHORIZATION DEFAULT;SELECT pg_advisory_unlock_all();DISCARD TEMP',
    'DISCARD ALL',
    'UNLISTEN *',
    'USE app',
    'SELECT @@session.transaction_read_only',
    'SELECT VERSION(), @@sql_mode, CONVERT_TZ(?, ?, ?) IS NOT NULL',
    'SELECT pg_catalog.pg_backend_pid(); SHOW search_path',
    'SELECT current_user',
  ])('includes %s', (sql) => {
    expect(traitsOf(sql).use).toBe('chatter');
    expect(traitsOf(sql).hasUnknownEffects).toBeUndefined();
  });

  it.each([
    ['SELECT pg_advisory_unlock_all()', 'read'],
    ['SELECT pg_advisory_unlock(?); RESET ALL', 'read'],
    ['SELECT GET_LOCK(DATABASE(), ?)', 'read'],
    ['SELECT nextval(current_setting(?))', 'read'],
    ['SELECT @@sql_mode, pay(?)', 'read'],
    ['SELECT @@sql_mode FROM orders', 'read'],
    ['SELECT now()', 'read'],
    ['UNLISTEN *; DELETE FROM carts', 'unknown'],
    ['DO ?', 'unknown'],
    ['COMMIT; DISCARD ALL', 'commit'],
    [`ROLLBACK; ${RESET}`, 'control'],
  ])('does not include %s', (sql, use) => expect(traitsOf(sql).use).toBe(use));

  it('still ends the locks of its session', () => {
    expect(classifySql(RESET)).toMatchObject({
      kind: 'work',
      unlocks: true,
      mayRelease: true,
      traits: { use: 'chatter', releasesLock: true },
    });
  });
});

it.each([
  ['UPDATE "users" SET "seen" = now(), users.Bal=coalesce(bal, ?) WHERE id = ?', ['seen', 'bal']],
  ['UPDATE users SET seen = ?, (bal, name) = (?, ?)', undefined],
  ['INSERT INTO users SET bal = ?', undefined],
])('lists the columns that %s sets', (query, columns) => {
  expect(classifySql(query).traits.sets).toEqual(columns);
});
