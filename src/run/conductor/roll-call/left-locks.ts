/**
 * Removes a lock that has kept the requests out for the whole wait after a failover. If the instances
 * then work, that lock was the cause. If they do not, it has hidden another one.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { latelyIn } from '../../../history/failover/lately.ts';
import type { Blockade } from '../../../history/failover/request-locks.ts';
import type { RollCallStep } from '../../../history/roll-call.ts';
import { FOR_EVER } from '../../../model/event.ts';
import type { LeftLock } from '../../../model/stored/recovery-lines.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';
import type { Server } from '../../../servers/server.ts';
import type { Roster } from './roster.ts';

export interface LeftLockOptions {
  readonly serverOf: (node: string) => Pick<Server, 'observe' | 'removeKey'> | undefined;
  readonly now: () => Nanos;
}

const serverOfKey = ({ refusals }: Blockade, { serverOf }: LeftLockOptions) =>
  serverOf(refusals.at(-1)?.node ?? '');

/** Undefined if it is gone, or is still renewed. A restart ends such a lock, so it is not left behind. */
const readLock = async (
  blockade: Blockade,
  options: LeftLockOptions,
): Promise<LeftLock | undefined> => {
  const { key, lock, from } = blockade;
  const age = nanosToMillis(options.now() - from - SERVER_DELAY);
  const server = serverOfKey(blockade, options);
  const state = server?.removeKey && (await server.observe(key));
  if (!state || 'error' in state || state.pttl === undefined) return undefined;
  if (state.pttl === FOR_EVER) return { key };
  return state.pttl <= lock.lease - age ? { key, millisLeft: state.pttl } : undefined;
};

/** That rules out a key that the test has removed before, and one that was taken only after that. */
const mayBeLeftByFailover = ({ key, grant }: Blockade, unlocks: readonly RollCallStep[]): boolean =>
  unlocks.every(
    ({ at, locks = [] }) => (grant?.at ?? 0) < at && locks.every((lock) => lock.key !== key),
  );

/** @returns whether there was any */
export const removeLeftLocks = async (
  roster: Roster,
  record: FailoverRecord,
  options: LeftLockOptions,
): Promise<boolean> => {
  const to = options.now();
  const from = to - latelyIn(record, to);
  // An instance that the test has killed may have left its lock behind too.
  const firstKill = record.kills.find(({ at }) => at > record.faultAt)?.at ?? to;
  const blockades = record.locks
    .blockadesIn({ from, to })
    .filter((blockade) => mayBeLeftByFailover(blockade, roster.run.rollCall.unlocks))
    .filter((blockade) => blockade.from < Math.min(from, firstKill));
  const states = await Promise.all(blockades.map((blockade) => readLock(blockade, options)));
  const locks = states.flatMap((state) => state ?? []);
  if (locks.length === 0) return false;
  roster.record({ step: 'unlock', instances: roster.idle, locks });
  for (const blockade of blockades.filter((_, index) => states[index])) {
    await serverOfKey(blockade, options)?.removeKey?.(blockade.key);
  }
  return true;
};
