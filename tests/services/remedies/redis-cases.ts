/** The mistakes with Redis as the only store, and with Redis as a cache. */
import { type Case, form, type Handler, inTransaction } from './case.ts';

/** The script returns 0 to refuse the request. */
const script =
  (lua: string): Handler =>
  async ({ redis, key }) =>
    (await redis.eval(`${lua} return 1`, 1, key)) || 409;

const appendWatched =
  (mistake?: 'late' | 'unchecked'): Handler =>
  async (stores) => {
    const { redis, key } = stores;
    if (mistake !== 'late') await redis.watch(key);
    const marks = await redis.hget(key, 'marks');
    if (mistake === 'late') await redis.watch(key);
    const reply = await redis
      .multi()
      .hset(key, 'marks', `${marks ?? ''}x`)
      .exec();
    if (reply === null && mistake !== 'unchecked') await appendWatched(mistake)(stores);
  };

export const REDIS_CASES: Record<string, Case> = {
  visits: {
    remedy: { name: 'keyCounter', columns: 'key:@key', change: 'INCRBY' },
    broken: form(async ({ redis, key }) => redis.set(key, Number(await redis.get(key)) + 1)),
    mended: {
      add: form(({ redis, key }) => redis.incrby(key, 1)),
      limit: form(
        script(`if tonumber(redis.call('GET', KEYS[1]) or 0) >= 1 then return 0 end
          redis.call('INCRBY', KEYS[1], 1)`),
      ),
    },
  },
  points: {
    remedy: { name: 'keyCounter', columns: 'key:@key', change: 'HINCRBY' },
    broken: form(async ({ redis, key }) =>
      redis.hset(key, 'points', Number(await redis.hget(key, 'points')) + 5),
    ),
    mended: { add: form(({ redis, key }) => redis.hincrby(key, 'points', 5)) },
  },
  claim: {
    remedy: { name: 'missingKey' },
    broken: form(async ({ redis, key }) =>
      (await redis.get(key)) ? 409 : redis.set(key, 'taken'),
    ),
    mended: {
      setNx: form(async ({ redis, key }) => (await redis.set(key, 'taken', 'NX')) ?? 409),
      script: form(
        script(`if redis.call('GET', KEYS[1]) then return 0 end
          redis.call('SET', KEYS[1], 'taken')`),
      ),
    },
  },
  marks: {
    remedy: { name: 'changedKey' },
    broken: form(async ({ redis, key }) =>
      redis.hset(key, 'marks', `${(await redis.hget(key, 'marks')) ?? ''}x`),
    ),
    mended: {
      script: form(
        script(`local marks = redis.call('HGET', KEYS[1], 'marks') or ''
          redis.call('HSET', KEYS[1], 'marks', marks .. 'x')`),
      ),
      watch: form(appendWatched()),
    },
  },
  late: {
    remedy: { name: 'lateWatch' },
    broken: form(appendWatched('late')),
    mended: { watchFirst: form(appendWatched()) },
  },
  ignored: {
    remedy: { name: 'uncheckedExec' },
    broken: form(appendWatched('unchecked')),
    mended: { check: form(appendWatched()) },
  },
};

const READ_PRICE = 'SELECT price FROM @shows WHERE id = 1';
const RAISE_PRICE = 'UPDATE @shows SET price = price + 1 WHERE id = 1 RETURNING price';

export const CACHE_CASES: Record<string, Case> = {
  cache: {
    remedy: { name: 'staleCache' },
    broken: form(
      async ({ sql, redis, key }) =>
        (await redis.get(key)) ?? redis.set(key, await sql(READ_PRICE)),
      ({ sql, redis, key }) => sql(RAISE_PRICE).then(() => redis.del(key)),
    ),
    mended: {
      writeThrough: form(
        async ({ sql, redis, key }) =>
          (await redis.get(key)) ?? redis.set(key, await sql(READ_PRICE), 'NX'),
        inTransaction(async ({ sql, redis, key }) => redis.set(key, await sql(RAISE_PRICE))),
      ),
      version: {
        setup: 'ALTER TABLE @shows ADD version int DEFAULT 1',
        routes: [
          async ({ sql, row, redis, key }) => {
            const version = await sql('SELECT version FROM @shows WHERE id = 1');
            if (await redis.get(`${key}:${version}`)) return;
            const fresh = await row('SELECT version, price FROM @shows WHERE id = 1');
            await redis.set(`${key}:${fresh['version']}`, Number(fresh['price']));
          },
          ({ sql }) =>
            sql('UPDATE @shows SET price = price + 1, version = version + 1 WHERE id = 1'),
        ],
      },
    },
  },
};
