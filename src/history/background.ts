/**
 * Tells the requests of a call from polls, heartbeats and other traffic that idle copies send too.
 */

import type { CallProfile } from '../model/data.ts';
import { grouped } from '../model/grouped.ts';
import type { Nanos } from '../model/time.ts';
import { keyFamilyOf } from '../model/trap.ts';
import { signatureOf, useOf } from './call-requests.ts';
import type { Exchange } from './traffic.ts';

export type Background = Pick<CallProfile, 'background' | 'idleKeys'>;

/** The first call. By `settledAt`, its work is over. */
type CallTimes = Readonly<Record<'from' | 'returnedAt' | 'settledAt', Nanos>>;

/**
 * Background traffic recurs after the call's reply, and also comes when the call cannot have caused
 * it.
 */
export const backgroundOf = (
  requests: readonly Exchange[],
  { from, returnedAt, settledAt }: CallTimes,
): Background => {
  const kinds = [...grouped(requests, (one) => `${signatureOf(one)} ${keyFamilyOf(one)}`).values()];
  const recurring = kinds
    .filter(
      (same) =>
        same.filter(({ at }) => at > returnedAt).length > 1 &&
        same.some(({ at }) => at < from || at > settledAt),
    )
    .flat();
  return {
    background: [...new Set(recurring.map(signatureOf))],
    idleKeys: [...new Set(recurring.map(keyFamilyOf))].filter(Boolean),
  };
};

/** Also leaves out commits without work. A poll counts once it has found something. */
export const withoutBackground = (
  requests: readonly Exchange[],
  { background, idleKeys = [] }: Background = { background: [] },
): Exchange[] => {
  const working = new Set<number>();
  const idle = new Set(
    background.flatMap((signature) => [signature, signature.replace(/\w+$/, 'pending')]),
  );
  return requests.filter((request) => {
    if (useOf(request) === 'commit') return working.delete(request.connection);
    if (
      request.topic !== 'burst' &&
      idle.has(signatureOf(request)) &&
      ['', ...idleKeys].includes(keyFamilyOf(request))
    ) {
      return false;
    }
    return working.add(request.connection);
  });
};
