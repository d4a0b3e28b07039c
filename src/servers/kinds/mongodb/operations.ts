/** Asks the server what its clients are doing, with the stage `$currentOp`. */

import type { BSON } from 'mongodb';
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import type { Session } from './client.ts';

/** A transaction that has had no command for this long counts as abandoned. */
const IDLE_LIMIT: Millis = 1_000;

const operationsWith = ({ client }: Session, filter: BSON.Document): Promise<BSON.Document[]> =>
  client
    .db('admin')
    .aggregate([{ $currentOp: { allUsers: true, idleSessions: true } }, { $match: filter }])
    .toArray();

/**
 * A write to a document that a transaction has changed is retried within the server, until that
 * transaction ends. The server does not keep the whole command, so only its collection is given.
 */
export const blockedStatements = async (session: Session): Promise<string[]> => {
  const blocked = await operationsWith(session, {
    active: true,
    $or: [{ writeConflicts: { $gt: 0 } }, { waitingForLock: true }],
  });
  return blocked.map(({ ns }) => `${String(ns).replace(/^[^.]*\./, '')}.…`);
};

/**
 * Waits until each transaction that is open now has ended. It aborts a transaction that has had no
 * command for `IDLE_LIMIT`, because a transaction outlives the connection of a dead client, and the
 * server would abort it only after a minute.
 */
export const endAbandonedTransactions = async (session: Session): Promise<void> => {
  const keyOf = ({ lsid, transaction }: BSON.Document): string =>
    `${lsid.id} ${transaction.parameters.txnNumber}`;
  const readOpen = () => operationsWith(session, { transaction: { $exists: true } });
  // The user of a compose file's server may not be allowed to see other sessions.
  const awaited = new Set((await readOpen().catch(() => [])).map(keyOf));
  if (awaited.size === 0) return;
  const haveEnded = async (): Promise<true | undefined> => {
    const open = (await readOpen()).filter((operation) => awaited.has(keyOf(operation)));
    const abandoned = open.filter(
      ({ active, transaction }) => !active && transaction.timeInactiveMicros > 1_000 * IDLE_LIMIT,
    );
    // An empty list of patterns would end every session.
    if (abandoned.length > 0) {
      const patterns = abandoned.map(({ lsid }) => ({ lsid }));
      await session.client.db('admin').command({ killAllSessionsByPattern: patterns });
    }
    return open.length === 0 || undefined;
  };
  await until(STATEMENT_LIMIT, 'the end of open transactions', haveEnded);
};
