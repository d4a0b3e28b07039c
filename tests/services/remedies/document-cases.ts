/** The mistakes of the box office on MongoDB. */
import { setTimeout } from 'node:timers/promises';
import type { Document } from 'mongodb';
import type { Remedy } from '../../../src/judge/data/remedies.ts';
import { type Case, type Form, form, type Handler, isRefusal, type Stores } from './case.ts';

const DUPLICATE_KEY = 11_000;
const NEXT_VERSION = { $inc: { version: 1 } };
const CLOSE = { $set: { isOpen: false } };

const remedy = (fields: Remedy): Remedy => ({ ...fields, isOnDocuments: true });

const show = async ({ shows, own }: Stores, _id = 1) =>
  (await shows.findOne({ _id }, own)) as Document;

/** Resolves to whether a document has matched. */
const update = async ({ shows, own }: Stores, change: Document, filter: Document = {}) =>
  (await shows.updateOne({ _id: 1, ...filter }, change, own)).matchedCount > 0;

const addTicket = ({ tickets, own }: Stores, seat = 1) => tickets.insertOne({ show: 1, seat }, own);

/** A refusal aborts the transaction, as an error does. */
const inTransaction =
  (handler: Handler): Handler =>
  (stores) =>
    stores.own.session.withTransaction(async (session) => {
      const result = await handler(stores);
      if (isRefusal(result)) await session.abortTransaction();
      return result;
    });

const changingShow = (handler: Handler): Handler =>
  inTransaction((stores) => update(stores, NEXT_VERSION).then(() => handler(stores)));

const uniqueShow: Handler = ({ tickets }) => tickets.createIndex({ show: 1 }, { unique: true });

const withUniqueIndex = (handler: Handler): Form => ({
  prepare: uniqueShow,
  routes: [
    (stores) =>
      handler(stores).catch((error) =>
        error.code === DUPLICATE_KEY ? 409 : Promise.reject(error),
      ),
  ],
});

const addSeat: Handler = async (stores) =>
  update(stores, { $set: { seats: (await show(stores))['seats'] + 1 } });

const addTag =
  (isConditional = false): Handler =>
  async (stores) => {
    const { tags } = await show(stores);
    const filter = isConditional ? { tags } : {};
    return (await update(stores, { $set: { tags: [...tags, 'new'] } }, filter)) || 409;
  };

const ifOpen =
  (handler: Handler): Handler =>
  async (stores) =>
    (await show(stores))['isOpen'] ? handler(stores) : 409;

const sellOut =
  (filter: Document = {}): Handler =>
  (stores) =>
    update(stores, CLOSE, filter).then(() => addTicket(stores));

const closeThen =
  (handler: Handler): Handler =>
  async (stores) =>
    (await update(stores, CLOSE, { isOpen: true })) ? handler(stores) : 409;

const moveTickets: Handler = ({ tickets, own }) =>
  tickets.updateMany({}, { $inc: { seat: 1 } }, own);
const moveThenClose: Handler = (stores) =>
  moveTickets(stores).then(() => closeThen(async () => {})(stores));

const hasTicket: Handler = ({ tickets, own }) => tickets.findOne({ show: 1 }, own);
const countTickets: Handler = ({ tickets, own }) => tickets.countDocuments({ show: 1 }, own);

const unless =
  (check: Handler, handler: Handler = addTicket): Handler =>
  async (stores) =>
    (await check(stores)) ? 409 : handler(stores);

const twoSold: Handler = async (stores) => Number(await countTickets(stores)) >= 2;
const sellIfShown: Handler = unless(async (stores) => !(await show(stores)));

const removeShow: Handler = inTransaction(async ({ shows, tickets, own }) => {
  await tickets.deleteMany({}, own);
  await shows.deleteOne({ _id: 1 }, own);
});

const closeIfUnsold = unless(hasTicket, (stores) => update(stores, CLOSE));
const sellIfOpen = changingShow(ifOpen(addTicket));

/** One show must stay open. No condition on the document that a request updates can ensure that. */
const closeOneOfTwo = (_id: number, changesOther = false): Handler =>
  inTransaction(async (stores) => {
    const other = 3 - _id;
    if (!(await show(stores, other))['isOpen']) return 409;
    if (changesOther) await update(stores, NEXT_VERSION, { _id: other });
    return update(stores, CLOSE, { _id });
  });

const raisePrice: Handler = (stores) => update(stores, { $inc: { price: 1 } });
const countVisit: Handler = ({ tickets, own }) =>
  tickets.updateOne({ show: 1 }, { $inc: { visits: 1 } }, { upsert: true, ...own });

const giveFirstTicket =
  (isChecked = false): Handler =>
  async (stores) => {
    if (await hasTicket(stores)) return 409;
    const ticket = { $setOnInsert: { seat: 1 } };
    const { upsertedCount } = await stores.tickets.updateOne({ show: 1 }, ticket, { upsert: true });
    return isChecked && upsertedCount === 0 ? 409 : raisePrice(stores);
  };

export const DOCUMENT_UPDATE_CASES: Record<string, Case> = {
  counter: {
    remedy: remedy({ name: 'counter', columns: '@shows.seats', change: 'seats: 1' }),
    title: 'An update of @shows.seats is lost',
    broken: form(addSeat),
    mended: {
      add: form((stores) => update(stores, { $inc: { seats: 1 } })),
      limit: {
        prepare: (stores) => update(stores, { $set: { seats: 1 } }),
        routes: [
          async (stores) =>
            (await update(stores, { $inc: { seats: -1 } }, { seats: { $gte: 1 } })) || 409,
        ],
      },
      transaction: form(inTransaction(addSeat)),
    },
  },
  array: {
    remedy: remedy({ name: 'changedRow' }),
    broken: form(addTag()),
    mended: {
      operator: form((stores) => update(stores, { $push: { tags: 'new' } })),
      condition: form(addTag(true)),
      transaction: form(inTransaction(addTag())),
    },
  },
  saved: {
    remedy: remedy({ name: 'writtenBack', columns: '@shows.price' }),
    broken: form(raisePrice, async (stores) =>
      stores.shows.replaceOne({ _id: 1 }, { ...(await show(stores)), isOpen: false }),
    ),
    mended: {
      ownFields: form(raisePrice, (stores) => show(stores).then(() => update(stores, CLOSE))),
    },
  },
  state: {
    remedy: remedy({ name: 'changedState', columns: '@shows.isOpen' }),
    broken: form(ifOpen(sellOut())),
    mended: {
      condition: form(ifOpen(closeThen(addTicket))),
      transaction: form(inTransaction(ifOpen(sellOut()))),
    },
  },
  skew: {
    remedy: remedy({ name: 'changedOtherData' }),
    broken: form(closeOneOfTwo(1), closeOneOfTwo(2)),
    mended: { transaction: form(closeOneOfTwo(1, true), closeOneOfTwo(2, true)) },
  },
  upsert: {
    remedy: remedy({ name: 'doubledUpsert', table: '@tickets' }),
    broken: form(countVisit),
    mended: { unique: { prepare: uniqueShow, routes: [countVisit] } },
  },
  upsertInTransaction: {
    remedy: remedy({ name: 'doubledUpsert', table: '@tickets' }),
    broken: form(inTransaction(countVisit)),
    mended: { unique: { prepare: uniqueShow, routes: [inTransaction(countVisit)] } },
  },
  session: {
    remedy: remedy({ name: 'missingSession' }),
    broken: form(
      inTransaction(async (stores) => {
        const { seats } = (await stores.shows.findOne({ _id: 1 })) as Document;
        return update(stores, { $set: { seats: seats + 1 } });
      }),
    ),
    mended: { session: form(inTransaction(addSeat)) },
  },
  first: {
    remedy: remedy({ name: 'uncheckedUpsert' }),
    broken: { prepare: uniqueShow, routes: [giveFirstTicket()] },
    mended: { check: { prepare: uniqueShow, routes: [giveFirstTicket(true)] } },
  },
};

export const DOCUMENT_CHECK_CASES: Record<string, Case> = {
  orphan: {
    remedy: remedy({ name: 'deletedRow' }),
    broken: form(sellIfShown, removeShow),
    mended: { transaction: form(changingShow(sellIfShown), removeShow) },
  },
  doubled: {
    remedy: remedy({ name: 'doubledRow', table: '@tickets' }),
    broken: form(unless(hasTicket)),
    mended: {
      unique: withUniqueIndex(unless(hasTicket)),
      sharedDocument: form(changingShow(unless(hasTicket))),
    },
  },
  missed: {
    remedy: remedy({ name: 'missedRow' }),
    broken: form(closeIfUnsold, sellIfOpen),
    mended: { sharedDocument: form(changingShow(closeIfUnsold), sellIfOpen) },
  },
  counted: {
    remedy: remedy({ name: 'countedRows' }),
    broken: { prepare: addTicket, routes: [unless(twoSold)] },
    mended: {
      sharedDocument: { prepare: addTicket, routes: [changingShow(unless(twoSold))] },
      unique: withUniqueIndex(unless(countTickets)),
    },
  },
  unchecked: {
    remedy: remedy({ name: 'uncheckedWrite' }),
    broken: form(ifOpen(sellOut({ isOpen: true }))),
    mended: { check: form(ifOpen(closeThen(addTicket))) },
  },
  refused: {
    remedy: remedy({ name: 'refusedWriter' }),
    broken: { prepare: addTicket, routes: [ifOpen(moveThenClose)] },
    mended: {
      transaction: { prepare: addTicket, routes: [ifOpen(inTransaction(moveThenClose))] },
      reorder: { prepare: addTicket, routes: [ifOpen(closeThen(moveTickets))] },
    },
  },
};

const locked =
  (handler: Handler): Handler =>
  async (stores) => {
    const { redis, key } = stores;
    while (!(await redis.set(key, 'held', 'PX', 30_000, 'NX'))) await setTimeout(20);
    return handler(stores).finally(() => redis.del(key));
  };

const afterLookAtShow =
  (handler: Handler): Handler =>
  (stores) =>
    show(stores).then(() => handler(stores));

const sellAndCommit: Handler = async (stores) => {
  const result = await unless(hasTicket)(stores);
  await stores.own.session.commitTransaction();
  return result;
};

export const DOCUMENT_REDIS_CASES: Record<string, Case> = {
  cache: {
    remedy: remedy({ name: 'staleCache' }),
    broken: form(
      async (stores) =>
        (await stores.redis.get(stores.key)) ??
        stores.redis.set(stores.key, (await show(stores))['price']),
      (stores) => raisePrice(stores).then(() => stores.redis.del(stores.key)),
    ),
    mended: {
      version: form(
        async (stores) => {
          const { redis, key } = stores;
          if (await redis.get(`${key}:${(await show(stores))['version'] ?? 0}`)) return;
          const { version = 0, price } = await show(stores);
          await redis.set(`${key}:${version}`, price);
        },
        (stores) => update(stores, { $inc: { price: 1, version: 1 } }),
      ),
    },
  },
  snapshot: {
    remedy: remedy({ name: 'oldSnapshot' }),
    broken: form(inTransaction(afterLookAtShow(locked(sellAndCommit)))),
    mended: { lockFirst: form(locked(inTransaction(afterLookAtShow(unless(hasTicket))))) },
  },
};
