/** Interprets the queries of one call: which of them do work, and with which outcome. */

import type { QueryUse } from '../model/stored/query-traits.ts';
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
