/** Interprets the queries of one call: which of them do work, and which locks they hold. */

import { namesKey } from '../model/conversation.ts';
import type { QueryUse } from '../model/query-traits.ts';
import type { Millis } from '../model/time.ts';
import { without } from '../model/without.ts';
import { WORK_NODE } from '../model/work-route.ts';
import { formatSignature, hasUse, type QueryOutcome } from './signature.ts';
import { type Exchange, serverOf } from './traffic.ts';

export const useOf = ({ node, topic, traits, isEffect }: Exchange): QueryUse => {
  const isParsedWorkCall = node === WORK_NODE && topic !== 'burst';
  // A call to the work address writes if it changes something there, as a charge does.
  if (isParsedWorkCall) return isEffect ? 'write' : 'read';
  return traits.use;
};

/**
 * Whether the query may have read or changed data. A query that Redis has answered with NOSCRIPT
 * has done neither: the client must send it again with the script.
 */
export const isWork = (exchange: Exchange): boolean =>
  !['chatter', 'control'].includes(useOf(exchange)) &&
  exchange.reply?.errorKind !== 'unknown-script';

/** Only the queries that work on rows have `reads`, which is an empty list if they read no table. */
export const usesRows = ({ traits }: Exchange): boolean => traits.reads !== undefined;

export const isSql = (query: Exchange): boolean => usesRows(query) && !query.traits.isOnDocuments;

export const locksRows = ({ traits }: Exchange): boolean => traits.rowLock === 'update';

export const deletesKeys = ({ traits }: Exchange): boolean =>
  ['DEL', 'UNLINK'].includes(traits.verb);

/** A `refused` reply is empty or zero, by which a conditional query says that it did nothing. */
export const hasSucceeded = ({ reply }: Exchange): boolean =>
  reply !== undefined && !reply.error && !reply.refused;

const outcomeOf = ({ reply }: Exchange): QueryOutcome => {
  if (!reply) return 'pending';
  if (reply.error) return 'failed';
  return reply.refused ? 'empty' : 'done';
};

/** A trial looks each signature up dozens of times. It is final once the reply has come. */
const finalSignatures = new WeakMap<Exchange, string>();

/** A text that is equal for queries that do the same thing with the same outcome. */
export const signatureOf = (exchange: Exchange): string => {
  const known = finalSignatures.get(exchange);
  if (known !== undefined) return known;
  const query = { node: serverOf(exchange), shape: exchange.shape };
  const signature = formatSignature(useOf(exchange), query, outcomeOf(exchange));
  if (exchange.reply) finalSignatures.set(exchange, signature);
  return signature;
};

/**
 * The `signatures` that `available` lacks. Duplicates count: `[a, a]` against `[a]` gives `[a]`.
 */
export const missingFrom = (
  available: readonly string[],
  signatures: readonly string[],
): string[] => without(signatures, available, String);

/**
 * Whether a call with these `signatures` has done the same work as a reference call. Only writes
 * and commits must match, since a cache may save a read. An `unknown` query counts as a write. If
 * the reference has no writes, all of its queries must match.
 */
export const doesWorkOf = (
  reference: readonly string[],
  signatures: readonly string[],
): boolean => {
  const writesAndCommits = reference.filter((signature) =>
    hasUse(signature, 'write', 'unknown', 'commit'),
  );
  const hasWrites = writesAndCommits.some((signature) => !hasUse(signature, 'commit'));
  return missingFrom(signatures, hasWrites ? writesAndCommits : reference).length === 0;
};

export interface CallLock {
  readonly acquire: Exchange;
  /** Absent if the lock ends with its transaction. */
  readonly release: Exchange | undefined;
  /** Undefined for an SQL lock, whose name is a parameter of the statement. */
  readonly key: string | undefined;
  readonly lease: Millis | undefined;
}

/** The lock that this query takes, as a list of one. Empty if the query takes none. */
const lockAt = (acquire: Exchange, later: readonly Exchange[]): CallLock[] => {
  const { traits, changes, keys } = acquire;
  const lockKind = hasSucceeded(acquire) ? traits.takesLock : undefined;
  if (lockKind === 'session' || lockKind === 'transaction') {
    const release =
      lockKind === 'session' ? later.find((query) => query.traits.releasesLock) : undefined;
    return [{ acquire, release, key: undefined, lease: undefined }];
  }
  // In Redis, a lock is a key that SET NX or a script has created.
  const createdByScript =
    useOf(acquire) === 'unknown' ? changes.find(({ what }) => what === 'created') : undefined;
  const key = lockKind === 'key' ? keys?.[0] : createdByScript?.key;
  const lastWrite = later.findLast(
    (query) =>
      serverOf(query) === serverOf(acquire) && key !== undefined && namesKey(query, key) && useOf(query) !== 'read',
  );
  const lease = changes.findLast((change) => change.key === key && change.ttl !== undefined)?.ttl;
  // The key is a lock only if the call releases it, and otherwise it is a marker or data. So the
  // last write must delete it, or be a script that may do so. The script need not show a deletion,
  // since it finds nothing to delete once the lease has ended.
  const mayBeDeletingScript = (write: Exchange): boolean => {
    const what = write.changes.findLast((change) => change.key === key)?.what;
    return useOf(write) === 'unknown' && what !== 'overwritten' && what !== 'created';
  };
  const isReleased = lastWrite && (mayBeDeletingScript(lastWrite) || deletesKeys(lastWrite));
  return isReleased ? [{ acquire, release: lastWrite, key, lease }] : [];
};

/** @param queries the queries of one instance, in order */
export const locksIn = (queries: readonly Exchange[]): CallLock[] =>
  queries.flatMap((query, index) => {
    const mayLock = query.traits.takesLock !== undefined || query.changes.length > 0;
    return mayLock ? lockAt(query, queries.slice(index + 1)) : [];
  });
