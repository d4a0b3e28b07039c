/**
 * Separates the queries that a call causes from background traffic. The background is learnt once
 * from the first call, and filtered out of later ones.
 */

import type { CallProfile } from '../model/data.ts';
import { grouped } from '../model/grouped.ts';
import type { Nanos } from '../model/time.ts';
import { keyFamilyOf } from '../model/trap.ts';
import { hasSucceeded, signatureOf, useOf } from './call-queries.ts';
import { plainName } from './queries/sql-names.ts';
import type { Exchange } from './traffic.ts';

/**
 * The signatures of the background queries, and the patterns of their keys, such as
 * `worker:*:alive`.
 */
export type Background = Pick<CallProfile, 'background' | 'idleKeys'>;

/** When the first call was sent, when it was answered, and when all of its work was over. */
type CallTimes = Readonly<Record<'from' | 'returnedAt' | 'settledAt', Nanos>>;

/**
 * Learns the background traffic from the queries around the first call. A kind of query counts as
 * background if it comes more than once after the call's reply, and also comes at a time when the
 * call cannot have caused it.
 */
export const backgroundOf = (
  queries: readonly Exchange[],
  { from, returnedAt, settledAt }: CallTimes,
): Background => {
  const kinds = [
    ...grouped(queries, (query) => `${signatureOf(query)} ${keyFamilyOf(query)}`).values(),
  ];
  const recurring = kinds
    .filter(
      (ofKind) =>
        ofKind.filter(({ at }) => at > returnedAt).length > 1 &&
        ofKind.some(({ at }) => at < from || at > settledAt),
    )
    .flat();
  return {
    background: [...new Set(recurring.map(signatureOf))],
    idleKeys: [...new Set(recurring.map(keyFamilyOf))].filter(Boolean),
  };
};

/**
 * The background without the queries that a call is known to send too. A job that awards points may
 * use the same INSERT as a call that spends them, and the call's write must not be dropped.
 */
export const backgroundBeside = ({
  background,
  idleKeys,
  requests: queries = [],
}: Background & Partial<Pick<CallProfile, 'requests'>>): Background => {
  const shared = queries
    .filter(({ isShared }) => isShared)
    .map(({ node, shape, followedBy = shape }) => ` ${node} ${followedBy}: `);
  return {
    background: background.filter((signature) => !shared.some((part) => signature.includes(part))),
    ...(idleKeys && { idleKeys }),
  };
};

/** Whether the query is one that idle instances send in vain, and has found something this time. */
export const isPollWithWork = (query: Exchange, { background }: Background): boolean =>
  hasSucceeded(query) && background.includes(signatureOf(query).replace(/done$/, 'empty'));

/**
 * Removes the background traffic, and the commits of transactions that had no other queries. A poll
 * that has found something is kept, because its reply gives it another signature.
 */
export const withoutBackground = (
  queries: readonly Exchange[],
  { background, idleKeys = [] }: Background = { background: [] },
): Exchange[] => {
  const connectionsWithWork = new Set<number>();
  // A signature ends with the outcome, and a background query may still lack its reply.
  const idleSignatures = new Set(
    background.flatMap((signature) => [signature, signature.replace(/\w+$/, 'pending')]),
  );
  return queries.filter((query) => {
    if (useOf(query) === 'commit') {
      const hadWork = connectionsWithWork.delete(query.connection);
      return hadWork;
    }
    // Bytes that the proxy cannot parse all look alike, so they are always kept.
    const isParsed = query.topic !== 'burst';
    // A query without a key has the empty key family.
    const isBackground =
      isParsed &&
      idleSignatures.has(signatureOf(query)) &&
      ['', ...idleKeys].includes(keyFamilyOf(query));
    if (isBackground) return false;
    connectionsWithWork.add(query.connection);
    return true;
  });
};

/**
 * The tables that idle instances query, from signatures such as
 * `read data SELECT jobs 3f2a1b: empty`.
 */
export const polledTablesOf = ({ background }: Background): string[] =>
  background.flatMap((signature) => {
    const table = / [A-Z]+ (.+) [\da-f]{6}: \w+$/.exec(signature)?.[1];
    return table === undefined ? [] : plainName(table);
  });
