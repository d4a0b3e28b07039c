/**
 * Reads from the recorded queries which keys an acquire has set. A program's own grant is less
 * exact, since it is read from the servers when the program enters. By then its keys may have
 * expired, and the keys of a rival that has yet to enter may be taken for its own.
 */

import { processOf } from '../model/incarnation.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import { type Entry, storesOf } from './entries.ts';
import { type Grant, grantingNodes } from './grant.ts';
import type { Hold } from './hold.ts';
import type { RunState } from './run-state.ts';
import { NEVER } from './time-span.ts';

/** The keys that the last query of the acquire to each server has set. */
export const entriesSetByAcquire = ({ contender, key, okAt }: Grant, run: RunState): Entry[] => {
  const process = processOf(contender);
  const from =
    run.turns.ofProcess(process, okAt, okAt).find(({ asker }) => asker === contender)?.from ?? okAt;
  const sent = run.traffic.lockQueriesOf(process, from, okAt);
  const lastQueryByNode = new Map(sent.map((query) => [query.node, query]));
  return run.entries
    .ofKey(key, from, okAt + RECORDING_LAG)
    .filter(
      ({ node, created: { exchange } }) =>
        exchange === lastQueryByNode.get(node) && (exchange?.reply?.at ?? NEVER) <= okAt,
    );
};

/**
 * If the servers did grant the lock, but too many of those keys had expired when the holder
 * entered: the servers on which it still had one.
 */
const remainderAfterExpiry = ({ grant, enterAt }: Hold, run: RunState): Set<string> | undefined => {
  const granted = grant ? entriesSetByAcquire(grant, run) : [];
  const left = storesOf(
    granted.filter(({ ended, to }) => ended?.what !== 'expired' || to >= enterAt),
  );
  const { grantsNeeded } = run.servers;
  return storesOf(granted).size >= grantsNeeded && left.size < grantsNeeded ? left : undefined;
};

export const hasExpiredKeys = (hold: Hold, run: RunState): boolean =>
  remainderAfterExpiry(hold, run) !== undefined;

/** Its own keys had expired, so the running lease that the test has read for it was a rival's. */
export const hasLeaseOfRival = (hold: Hold, run: RunState): boolean => {
  const { grant, enterAt } = hold;
  if (!grant || grant.firstLeaseEnd <= enterAt) return false;
  const left = remainderAfterExpiry(hold, run);
  return left !== undefined && !grantingNodes(grant).some((node) => left.has(node));
};
