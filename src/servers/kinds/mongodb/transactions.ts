/**
 * Ends the transactions that nobody will finish. A transaction belongs to a session, so it outlives
 * the connection of a dead client. The server would abort it only after a minute, and until then it
 * would block every write to its documents.
 */

import type { BSON } from 'mongodb';
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import type { Session } from './client.ts';
import { operationsWith } from './operations.ts';

/** How long a restore waits for the next command of a transaction whose client is still there. */
const IDLE_LIMIT: Millis = 1_000;

interface Transaction {
  readonly key: string;
  /** Identifies its session. */
  readonly lsid: BSON.Document;
  /** The connection of its latest command has closed. */
  readonly isAbandoned: boolean;
  readonly isInCommand: boolean;
  /** The total time inside its commands, and the total time between them. */
  readonly busy: Millis;
  readonly idle: Millis;
}

const openTransactions = async (session: Session): Promise<Transaction[]> => {
  const hasTransaction = { transaction: { $exists: true } };
  // The user of a compose file's server may not be allowed to see other sessions.
  const open = await operationsWith(session, hasTransaction, { idleSessions: true }).catch(
    () => [],
  );
  if (open.length === 0) return [];
  // In this order, a connection that is missing has closed, and cannot just be too new.
  const ofThem = { connectionId: { $in: open.map(({ connectionId }) => connectionId) } };
  const connections = await operationsWith(session, ofThem, { idleConnections: true });
  // The server lists an idle session under its last connection too.
  const connected = connections.filter(({ type }) => type !== 'idleSession');
  return open.map(({ lsid, transaction, active, connectionId }) => ({
    key: `${lsid.id} ${transaction.parameters.txnNumber}`,
    lsid,
    isAbandoned: !connected.some((connection) => connection['connectionId'] === connectionId),
    isInCommand: active,
    busy: transaction.timeActiveMicros / 1_000,
    idle: transaction.timeInactiveMicros / 1_000,
  }));
};

const abort = async ({ client }: Session, transactions: readonly Transaction[]): Promise<void> => {
  // An empty list of patterns would end every session.
  if (transactions.length === 0) return;
  const patterns = transactions.map(({ lsid }) => ({ lsid }));
  await client.db('admin').command({ killAllSessionsByPattern: patterns });
};

/** Aborts the transactions of dead clients. Those of the other clients may take any time. */
export const endAbandonedTransactions = async (session: Session): Promise<void> => {
  const open = await openTransactions(session);
  await abort(
    session,
    open.filter(({ isAbandoned }) => isAbandoned),
  );
};

/**
 * Waits until each transaction that is open now has ended, since it could block a restore or write
 * after it. One that is abandoned, or that sends no further command, is aborted.
 */
export const endOpenTransactions = async (session: Session): Promise<void> => {
  /** Each transaction as it was first seen after its latest command. */
  const awaited = new Map((await openTransactions(session)).map((one) => [one.key, one]));
  if (awaited.size === 0) return;
  const hasStopped = (now: Transaction): boolean => {
    const before = awaited.get(now.key) as Transaction;
    if (!now.isInCommand && now.busy === before.busy) return now.idle - before.idle > IDLE_LIMIT;
    awaited.set(now.key, now);
    return false;
  };
  const haveEnded = async (): Promise<true | undefined> => {
    const open = (await openTransactions(session)).filter(({ key }) => awaited.has(key));
    await abort(
      session,
      open.filter((transaction) => transaction.isAbandoned || hasStopped(transaction)),
    );
    return open.length === 0 || undefined;
  };
  await until(STATEMENT_LIMIT, 'the end of open transactions', haveEnded);
};
