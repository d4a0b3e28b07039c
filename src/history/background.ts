/**
 * Separates the requests that a call causes from background traffic. A call is one request of the
 * test to the user's service; the requests here are the queries and commands that the service then
 * sends to its servers. Background traffic is what an idle instance sends too, such as polls and
 * heartbeats. It is learnt once from the first call, and filtered out of later ones.
 */

import type { CallProfile } from '../model/data.ts';
import { grouped } from '../model/grouped.ts';
import type { Nanos } from '../model/time.ts';
import { keyFamilyOf } from '../model/trap.ts';
import { hasSucceeded, signatureOf, useOf } from './call-requests.ts';
import { plainName } from './queries/sql-names.ts';
import type { Exchange } from './traffic.ts';

/**
 * What identifies background traffic:
 * - `background`: the signatures of its requests. A signature has the use, server, command and
 *   outcome of a request, such as `read redis-1 GET: empty`.
 * - `idleKeys`: the patterns of their keys (key families), such as `worker:*:alive`.
 */
export type Background = Pick<CallProfile, 'background' | 'idleKeys'>;

/** When the first call was sent, when it was answered, and when all of its work was over. */
type CallTimes = Readonly<Record<'from' | 'returnedAt' | 'settledAt', Nanos>>;

/**
 * Learns the background traffic from the requests around the first call. A kind of request counts
 * as background if it comes more than once after the call's reply, and also comes at a time when
 * the call cannot have caused it.
 */
export const backgroundOf = (
  requests: readonly Exchange[],
  { from, returnedAt, settledAt }: CallTimes,
): Background => {
  const kinds = [
    ...grouped(requests, (request) => `${signatureOf(request)} ${keyFamilyOf(request)}`).values(),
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
 * The background without the requests that a call is known to send too. A job that awards points
 * may use the same INSERT as a call that spends them, and the call's write must not be dropped.
 */
export const backgroundBeside = ({
  background,
  idleKeys,
  requests = [],
}: Background & Partial<Pick<CallProfile, 'requests'>>): Background => {
  const shared = requests
    .filter(({ isShared }) => isShared)
    .map(({ node, shape, followedBy = shape }) => ` ${node} ${followedBy}: `);
  return {
    background: background.filter((signature) => !shared.some((part) => signature.includes(part))),
    ...(idleKeys && { idleKeys }),
  };
};

/**
 * Whether the request is one that idle instances send in vain, and has found something this time.
 */
export const isPollWithWork = (request: Exchange, { background }: Background): boolean =>
  hasSucceeded(request) && background.includes(signatureOf(request).replace(/done$/, 'empty'));

/**
 * Removes the background traffic, and the commits of transactions that had no other requests. A
 * poll that has found something is kept, because its reply gives it another signature.
 */
export const withoutBackground = (
  requests: readonly Exchange[],
  { background, idleKeys = [] }: Background = { background: [] },
): Exchange[] => {
  const connectionsWithWork = new Set<number>();
  // A signature ends with the outcome, and a background request may still lack its reply.
  const idleSignatures = new Set(
    background.flatMap((signature) => [signature, signature.replace(/\w+$/, 'pending')]),
  );
  return requests.filter((request) => {
    if (useOf(request) === 'commit') {
      const hadWork = connectionsWithWork.delete(request.connection);
      return hadWork;
    }
    // Bytes that the proxy cannot parse all look alike, so they are always kept.
    const isParsed = request.topic !== 'burst';
    // A request without a key has the empty key family.
    const isBackground =
      isParsed &&
      idleSignatures.has(signatureOf(request)) &&
      ['', ...idleKeys].includes(keyFamilyOf(request));
    if (isBackground) return false;
    connectionsWithWork.add(request.connection);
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
