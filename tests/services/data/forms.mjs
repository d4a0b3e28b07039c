// The forms of the hotel's service. Most show one mistake, which `isMended` removes. A form is
// called once when its instance starts. It returns `handle`, which serves a request, and may return
// `afterListening`, which runs when the port is open. hotel.fixture.ts has their invariants.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, sql, transaction, transactionOn } from './database.mjs';

const LEASE = Number(process.env.LOCK_TTL_MS ?? 2_000);
const UNLOCK = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
const GRANT = 'INSERT INTO upgrades (guest, claim) VALUES ($1, $2) ON CONFLICT DO NOTHING';

const connectRedis = async () => {
  const { Redis } = await import('ioredis');
  return new Redis(process.env.REDIS_URL).on('error', () => {});
};

/** Runs a background job for ever, with a pause in milliseconds before each round. */
const repeat = async (pause, job) => {
  for (;;) {
    await sleep(pause);
    await job().catch((error) => process.stderr.write(`${error.message}\n`));
  }
};

/** Reads the number of vacant rooms, and writes it back less one. */
const bookRoom = (locksRow) => async (inside) => {
  const vacant = await inside(`SELECT vacant FROM hotels${locksRow ? ' FOR UPDATE' : ''}`);
  await inside(`UPDATE hotels SET vacant = ${vacant - 1}`);
  await inside("INSERT INTO bookings (state) VALUES ('paid')");
};

/** Books under a lock in Redis. A request that finds the lock taken gives up at once. */
const bookingUnderLock = async (key, locksRow) => {
  const redis = await connectRedis();
  return {
    async handle() {
      const owner = randomUUID();
      if (!(await redis.set(key, owner, 'PX', LEASE, 'NX'))) return;
      await transaction(bookRoom(locksRow)).finally(() => redis.eval(UNLOCK, 1, key, owner));
    },
  };
};

export const FORMS = {
  'lost-update': (isMended) => ({ handle: () => transaction(bookRoom(isMended)) }),

  'different-keys': (isMended) => bookingUnderLock(`hotel:${isMended ? 1 : process.pid}`, isMended),

  'stale-holder': (isMended) => bookingUnderLock('hotel:1', isMended),

  'shared-connection': async (isMended) => {
    const shared = await connect();
    const book = bookRoom(true);
    return { handle: () => (isMended ? transaction(book) : transactionOn(shared, book)) };
  },

  /** Ann may have one upgrade. */
  'check-then-insert': (isMended) => ({
    async handle() {
      const granted = await sql('SELECT count(*) FROM upgrades WHERE guest = $1', ['ann']);
      if (Number(granted) === 0) await sql(GRANT, ['ann', isMended ? 'ann' : null]);
    },
  }),

  /** A background job sends the same statement as the request, so a trap may catch the wrong one. */
  'insert-beside-job': (isMended) => {
    repeat(150, () => sql(GRANT, ['staff', null]));
    return FORMS['check-then-insert'](isMended);
  },

  'check-in-statement': (isMended) => ({
    handle: () =>
      sql(
        `INSERT INTO upgrades SELECT $1::text, $2::text
         WHERE NOT EXISTS (SELECT FROM upgrades WHERE guest = $1) ON CONFLICT DO NOTHING`,
        ['ann', isMended ? 'ann' : null],
      ),
  }),

  /** A worker confirms each booking, and drops a job whose booking it does not find. */
  'early-job': async (isMended) => {
    const redis = await connectRedis();
    repeat(100, async () => {
      const id = await redis.lpop('confirmations');
      if (id === null) return;
      // The worker is slower than an undisturbed commit, so the mistake rarely shows by itself.
      await sleep(50);
      if (!(await sql('SELECT id FROM bookings WHERE id = $1', [id]))) return;
      await sql("UPDATE bookings SET state = 'confirmed' WHERE id = $1", [id]);
    });
    return {
      async handle() {
        let id;
        await transaction(async (inside) => {
          id = await inside('INSERT INTO bookings DEFAULT VALUES RETURNING id');
          if (!isMended) await redis.rpush('confirmations', id);
        });
        if (isMended) await redis.rpush('confirmations', id);
      },
    };
  },

  /** It tries once more after any error. Only a receipt lets the database see that as a repeat. */
  'repeated-write': (isMended) => ({
    handle() {
      const request = randomUUID();
      const addTip = () =>
        sql('INSERT INTO tips VALUES ($1, $2) ON CONFLICT DO NOTHING', [
          request,
          isMended ? request : null,
        ]);
      return addTip().catch(addTip);
    },
  }),

  /** A room is reserved and then paid for. A sweeper frees it if that takes longer than a lease. */
  'revived-booking': (isMended) => {
    repeat(250, () =>
      transaction(async (inside) => {
        const freed = await inside(
          `UPDATE bookings SET state = 'cancelled'
           WHERE state = 'new' AND made < now() - $1 * interval '1 ms'`,
          [LEASE],
        );
        if (freed > 0) await inside('UPDATE hotels SET vacant = vacant + $1', [freed]);
      }),
    );
    return {
      async handle() {
        let id;
        await transaction(async (inside) => {
          await inside('UPDATE hotels SET vacant = vacant - 1');
          id = await inside('INSERT INTO bookings DEFAULT VALUES RETURNING id');
        });
        const condition = isMended ? " AND state = 'new'" : '';
        await sql(`UPDATE bookings SET state = 'paid' WHERE id = $1${condition}`, [id]);
      },
    };
  },

  /** It pays a bill through gateway.mjs. */
  'repeated-charge': (isMended) => ({
    handle: () =>
      transaction(async (inside) => {
        if ((await inside('SELECT payments FROM bills FOR UPDATE')) > 0) return;
        const headers = isMended ? { 'Idempotency-Key': 'bill-1' } : {};
        await (await fetch(process.env.GATEWAY_URL, { method: 'POST', headers })).text();
        await inside('UPDATE bills SET payments = payments + 1');
      }),
  }),

  /** Each instance reserves 50 ids at a time, as Hibernate does, and keeps them in its memory. */
  'id-blocks': (isMended) => {
    const ids = [];
    const nextId = async () => {
      if (ids.length === 0) {
        const last = await sql('UPDATE id_blocks SET last_id = last_id + 50 RETURNING last_id');
        ids.push(...Array.from({ length: 50 }, (_, index) => last - index));
      }
      return ids.pop();
    };
    return {
      async handle() {
        const id = await nextId();
        await transaction(async (inside) => {
          const vacant = await inside(`SELECT vacant FROM hotels${isMended ? ' FOR UPDATE' : ''}`);
          await inside('UPDATE hotels SET vacant = $1', [vacant - 1]);
          await inside('INSERT INTO bookings (id) VALUES ($1)', [id]);
        });
      },
    };
  },

  /** One booking takes no room. A restore does not reset the ids, so that cannot be repeated. */
  'one-off': () => ({
    handle: () =>
      transaction(async (inside) => {
        const id = await inside('INSERT INTO bookings DEFAULT VALUES RETURNING id');
        await inside('UPDATE hotels SET vacant = vacant - $1', [id === 12 ? 0 : 1]);
      }),
  }),

  /** As under gunicorn, the port is open while the application loads. Then it commits a row. */
  'slow-start': (isMended) => ({
    handle: () => transaction(bookRoom(isMended)),
    async afterListening() {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_000);
      await transaction((inside) => inside('INSERT INTO starts VALUES ($1)', [process.pid]));
    },
  }),

  'never-listens': () => {
    process.stderr.write('waiting for the licence server\n');
    return sleep(600_000);
  },
};
