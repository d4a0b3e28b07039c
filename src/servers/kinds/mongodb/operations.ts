/** Asks the server what its clients are doing, with the stage `$currentOp`. */

import type { BSON } from 'mongodb';
import type { Session } from './client.ts';

export const operationsWith = (
  { client }: Session,
  filter: BSON.Document,
  options: { readonly idleSessions?: true; readonly idleConnections?: true } = {},
): Promise<BSON.Document[]> =>
  client
    .db('admin')
    .aggregate([{ $currentOp: { allUsers: true, ...options } }, { $match: filter }])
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
