/** The mistakes of a theatre's box office on PostgreSQL. */
import { type Case, form, type Handler, inTransaction } from './case.ts';

const FOR_UPDATE = 'FOR UPDATE';
const ERRORS = { unique: '23505', foreignKey: '23503', serialization: '40001' };
const ADD_TICKET = 'INSERT INTO @tickets VALUES (1, 1)';
const CLOSE = 'UPDATE @shows SET is_open = false WHERE id = 1';

const read = (column: string, lock = ''): string =>
  `SELECT ${column} FROM @shows WHERE id = 1 ${lock}`;
const update = (assignments: string): string => `UPDATE @shows SET ${assignments} WHERE id = 1`;

const onError =
  (code: string, handler: Handler, instead: Handler): Handler =>
  (stores) =>
    handler(stores).catch((error) =>
      error.code === code ? instead(stores) : Promise.reject(error),
    );

const lockingShow = (handler: Handler): Handler =>
  inTransaction(async (stores) => {
    await stores.sql(read('id', FOR_UPDATE));
    return handler(stores);
  });

const withUniqueIndex = (handler: Handler) => ({
  setup: 'CREATE UNIQUE INDEX ON @tickets (show)',
  routes: [onError(ERRORS.unique, handler, async () => 409)],
});

const addSeat =
  (lock = ''): Handler =>
  async ({ sql }) =>
    sql(update(`seats = ${(await sql(read('seats', lock))) + 1}`));

const numberTicket =
  (lock = '', isConditional = false): Handler =>
  async ({ sql }) => {
    const seats = await sql(read('seats', lock));
    const condition = isConditional ? ` AND seats = ${seats}` : '';
    if (!(await sql(update(`seats = ${seats - 1}`) + condition))) return 409;
    return sql(`INSERT INTO @tickets VALUES (1, ${seats})`);
  };

const ifOpen =
  (handler: Handler, lock = ''): Handler =>
  async (stores) =>
    (await stores.sql(read('is_open', lock))) ? handler(stores) : 409;

const sellOut =
  (condition = ''): Handler =>
  async ({ sql }) => {
    await sql(CLOSE + condition);
    return sql(ADD_TICKET);
  };

const closeThenSell: Handler = async ({ sql }) =>
  (await sql(`${CLOSE} AND is_open`)) ? sql(ADD_TICKET) : 409;

const sellThenClose: Handler = async ({ sql }) => {
  await sql('UPDATE @tickets SET seat = seat + 1');
  return (await sql(`${CLOSE} AND is_open`)) || 409;
};

const sellOnce =
  (selected: string): Handler =>
  async ({ sql }) =>
    (await sql(`SELECT ${selected} FROM @tickets WHERE show = 1`)) ? 409 : sql(ADD_TICKET);

const sellIfShown =
  (lock = ''): Handler =>
  async ({ sql }) =>
    (await sql(read('id', lock))) ? sql(ADD_TICKET) : 404;

/** It deletes the children first, as an ORM does, so a lock in the other request is not enough. */
const removeShow: Handler = async ({ sql }) => {
  await sql('DELETE FROM @tickets');
  await sql('DELETE FROM @shows WHERE id = 1');
};

const closeIfUnsold: Handler = async ({ sql }) =>
  (await sql('SELECT seat FROM @tickets')) ? 409 : sql(CLOSE);
const sellIfOpen = lockingShow(ifOpen(({ sql }) => sql(ADD_TICKET)));

/** One show must stay open. No condition on the row that a request updates can ensure that. */
const closeOneOfTwo = (id: number, lock = ''): Handler =>
  inTransaction(async ({ sql }) => {
    const secondOpen = await sql(
      `SELECT id FROM @shows WHERE is_open ORDER BY id OFFSET 1 ${lock}`,
    );
    return secondOpen ? sql(`UPDATE @shows SET is_open = false WHERE id = ${id}`) : 409;
  });

const sellAfterLock = (level: string): Handler =>
  inTransaction(async (stores) => {
    await stores.sql(read('price'));
    await stores.sql(read('id', FOR_UPDATE));
    return sellOnce('count(*)')(stores);
  }, level);

const sellSerializably: Handler = onError(
  ERRORS.serialization,
  sellAfterLock('SERIALIZABLE'),
  (stores) => sellSerializably(stores),
);

const visit: Handler = ({ sql }) => sql(update('seen = now()'));
const raisePrice: Handler = ({ sql }) => sql(update('price = price + 1'));

export const UPDATE_CASES: Record<string, Case> = {
  counter: {
    remedy: { name: 'counter', columns: '@shows.seats', change: 'seats = seats + 1' },
    title: 'An update of @shows.seats is lost',
    broken: form(addSeat()),
    mended: {
      add: form(({ sql }) => sql(update('seats = seats + 1'))),
      lock: form(inTransaction(addSeat(FOR_UPDATE))),
    },
  },
  limited: {
    remedy: { name: 'counter', columns: '@shows.seats', change: 'seats = seats - ?' },
    broken: form(async ({ sql }) => {
      const seats = await sql(read('seats'));
      return seats >= 2 ? sql(update(`seats = ${seats - 2}`)) : 409;
    }),
    mended: {
      limit: {
        setup: update('seats = 3'),
        routes: [
          async ({ sql }) => (await sql(`${update('seats = seats - 2')} AND seats >= 2`)) || 409,
        ],
      },
    },
  },
  copied: {
    remedy: { name: 'changedRow' },
    broken: form(numberTicket()),
    mended: {
      lock: form(inTransaction(numberTicket(FOR_UPDATE))),
      condition: form(numberTicket('', true)),
    },
  },
  saved: {
    remedy: { name: 'writtenBack', columns: '@shows.price' },
    broken: form(raisePrice, async ({ sql }) =>
      sql(update(`is_open = false, price = ${await sql(read('price'))}`)),
    ),
    mended: {
      ownColumns: form(raisePrice, ({ sql }) => sql(read('price')).then(() => sql(CLOSE))),
    },
  },
  reloaded: {
    remedy: { name: 'writtenBack', columns: '@shows.price' },
    title: 'An update of @shows.price is lost',
    broken: form(raisePrice, async ({ sql }) => {
      const price = await sql(read('price'));
      const isDirty = price !== (await sql(read('price, is_open')));
      await sql(isDirty ? update(`is_open = false, price = ${price}`) : CLOSE);
    }),
    mended: {},
  },
  timestamp: {
    remedy: { name: 'writtenBack', columns: '@shows.seen' },
    broken: form(visit, async ({ sql }) => {
      const seen = await sql(read('seen'));
      await sql(update(`is_open = false, seen = to_timestamp(${seen / 1_000})`));
    }),
    mended: {},
  },
  state: {
    remedy: { name: 'changedState', columns: '@shows.is_open' },
    title: 'POST /state/broken/a succeeds twice',
    broken: form(ifOpen(sellOut())),
    mended: {
      condition: form(ifOpen(closeThenSell)),
      lock: form(inTransaction(ifOpen(sellOut(), FOR_UPDATE))),
    },
  },
  skew: {
    remedy: { name: 'changedOtherData' },
    title: 'POST /skew/broken/a and POST /skew/broken/b both succeed',
    broken: form(closeOneOfTwo(1), closeOneOfTwo(2)),
    mended: { lock: form(closeOneOfTwo(1, FOR_UPDATE), closeOneOfTwo(2, FOR_UPDATE)) },
  },
  autocommit: {
    remedy: { name: 'endedLock' },
    broken: form(addSeat(FOR_UPDATE)),
    mended: { transaction: form(inTransaction(addSeat(FOR_UPDATE))) },
  },
};

export const CHECK_CASES: Record<string, Case> = {
  orphan: {
    remedy: { name: 'deletedRow' },
    broken: form(sellIfShown(), inTransaction(removeShow)),
    mended: {
      lock: form(inTransaction(sellIfShown(FOR_UPDATE)), lockingShow(removeShow)),
      foreignKey: {
        setup: 'ALTER TABLE @tickets ADD FOREIGN KEY (show) REFERENCES @shows ON DELETE CASCADE',
        routes: [
          onError(ERRORS.foreignKey, sellIfShown(), async () => 404),
          inTransaction(removeShow),
        ],
      },
    },
  },
  doubled: {
    remedy: { name: 'doubledRow', table: '@tickets' },
    broken: form(sellOnce('seat')),
    mended: {
      unique: withUniqueIndex(sellOnce('seat')),
      lockParent: form(lockingShow(sellOnce('seat'))),
    },
  },
  missed: {
    remedy: { name: 'missedRow' },
    broken: form(closeIfUnsold, sellIfOpen),
    mended: { lockParent: form(lockingShow(closeIfUnsold), sellIfOpen) },
  },
  counted: {
    remedy: { name: 'countedRows' },
    broken: form(sellOnce('count(*)')),
    mended: {
      lockParent: form(lockingShow(sellOnce('count(*)'))),
      unique: withUniqueIndex(sellOnce('count(*)')),
    },
  },
  unchecked: {
    remedy: { name: 'uncheckedWrite' },
    broken: form(inTransaction(ifOpen(sellOut(' AND is_open')))),
    mended: { check: form(inTransaction(ifOpen(closeThenSell))) },
  },
  refused: {
    remedy: { name: 'refusedWriter' },
    broken: { setup: ADD_TICKET, routes: [ifOpen(sellThenClose)] },
    mended: {
      transaction: { setup: ADD_TICKET, routes: [ifOpen(inTransaction(sellThenClose))] },
      reorder: {
        setup: ADD_TICKET,
        routes: [
          ifOpen(async ({ sql }) =>
            (await sql(`${CLOSE} AND is_open`)) ? sql('UPDATE @tickets SET seat = seat + 1') : 409,
          ),
        ],
      },
    },
  },
  snapshot: {
    remedy: { name: 'oldSnapshot' },
    broken: form(sellAfterLock('REPEATABLE READ')),
    mended: {
      readCommitted: form(sellAfterLock('READ COMMITTED')),
      serializable: form(sellSerializably),
    },
  },
};
