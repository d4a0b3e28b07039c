/**
 * Separates the queries that a call causes from background traffic. The background is learnt once
 * from the first call, and filtered out of later ones.
 */

import { sessionOf } from '../model/conversation.ts';
import { grouped } from '../model/grouped.ts';
import { memoized } from '../model/memoized.ts';
import type { CallProfile } from '../model/stored/call-profile.ts';
import type { Nanos } from '../model/time.ts';
import { keyFamilyOf } from '../model/trap.ts';
import { hasSucceeded, signatureOf, useOf } from './call-queries.ts';
import { hasNodeAndShape, tableIn, withOutcome } from './signature.ts';
import type { Exchange } from './traffic.ts';

/**
 * `background` has the signatures of the background queries. `idleKeys` has the families of their
 * keys, such as `worker:*:alive`.
 */
export type Background = Pick<CallProfile, 'background' | 'idleKeys'>;

/** When the first call was sent, when it was answered, and when all of its work was over. */
type CallTimes = Readonly<Record<'from' | 'returnedAt' | 'settledAt', Nanos>>;

/**
 * Learns the background from the queries around the first call. Queries are of one kind if they
 * have the same signature and key family. A kind is background if it recurs after the call's reply,
 * and also occurs outside the call's work.
 */
export const backgroundOf = (
  queries: readonly Exchange[],
  { from, returnedAt, settledAt }: CallTimes,
): Background => {
  const kinds = [
    ...grouped(queries, (query) => `${signatureOf(query)} ${keyFamilyOf(query)}`).values(),
  ];
  const recursAfterReply = (ofKind: readonly Exchange[]): boolean =>
    ofKind.filter(({ at }) => at > returnedAt).length > 1;
  // A call's own jobs may recur too, but not before the call or after all of its work.
  const occursOutsideCall = (ofKind: readonly Exchange[]): boolean =>
    ofKind.some(({ at }) => at < from || at > settledAt);
  const idleQueries = kinds.filter(recursAfterReply).filter(occursOutsideCall).flat();
  return {
    background: [...new Set(idleQueries.map(signatureOf))],
    idleKeys: [...new Set(idleQueries.map(keyFamilyOf))].filter(Boolean),
  };
};

/**
 * The background without the queries that the profiled call sends too (`isShared`). A job that
 * awards points may use the same INSERT as a call that spends them, and the call's write must not
 * be dropped.
 */
export const unsharedBackground = ({
  background,
  idleKeys,
  requests: queries = [],
}: Background & Partial<Pick<CallProfile, 'requests'>>): Background => {
  const shared = queries
    .filter(({ isShared }) => isShared)
    // A profile may locate a query by an earlier statement. Its own shape is then in `followedBy`.
    .map(({ node, shape, followedBy }) => ({ node, shape: followedBy ?? shape }));
  const isSentByCall = (signature: string): boolean =>
    shared.some((query) => hasNodeAndShape(signature, query));
  return {
    background: background.filter((signature) => !isSentByCall(signature)),
    ...(idleKeys && { idleKeys }),
  };
};

/** Whether the query has found something, whereas it comes back empty while instances are idle. */
export const isPollWithWork = (query: Exchange, { background }: Background): boolean =>
  hasSucceeded(query) && background.includes(withOutcome(signatureOf(query), 'empty'));

/** A wait for a call asks about the same polls many times a second. */
const familyOfQuery = memoized<Exchange, string>(keyFamilyOf);

/**
 * Removes the background traffic, and the commits of transactions that had no other queries. A poll
 * that has found something is kept, because its reply gives it another signature.
 */
export const withoutBackground = (
  queries: readonly Exchange[],
  { background, idleKeys = [] }: Background = { background: [] },
): Exchange[] => {
  const sessionsWithWork = new Set<number | string>();
  // A background query may still lack its reply.
  const idleSignatures = new Set(
    background.flatMap((signature) => [signature, withOutcome(signature, 'pending')]),
  );
  const hasIdleKeyOrNone = (query: Exchange): boolean => {
    const family = familyOfQuery(query);
    return family === '' || idleKeys.includes(family);
  };
  return queries.filter((query) => {
    if (useOf(query) === 'commit') {
      const hadWork = sessionsWithWork.delete(sessionOf(query));
      return hadWork;
    }
    // Bytes that the proxy cannot parse all look alike, so they are always kept.
    const isParsed = query.topic !== 'burst';
    const isBackground =
      isParsed &&
      idleSignatures.size > 0 &&
      idleSignatures.has(signatureOf(query)) &&
      hasIdleKeyOrNone(query);
    if (isBackground) return false;
    sessionsWithWork.add(sessionOf(query));
    return true;
  });
};

export const polledTablesOf = ({ background }: Background): string[] =>
  background.flatMap((signature) => tableIn(signature) ?? []);
