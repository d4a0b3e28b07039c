/**
 * Finds a leader that has quit during a failover although its lock was still valid. Its key then keeps
 * every instance out, including its own successor, until the session ends.
 */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { laggardsAt } from '../../history/failover/laggards.ts';
import type { RunState } from '../../history/run-state.ts';
import { span } from '../../model/phrases.ts';
import { millisToNanos } from '../../model/time.ts';
import { leastRemaining } from '../../model/tolerances.ts';
import type { Stuck } from './stuck-instances.ts';

export interface AbandonedLock {
  readonly quitter: Stuck;
  /** A clause. */
  readonly text: string;
}

export const abandonedLockIn = (
  run: RunState,
  record: FailoverRecord,
): AbandonedLock | undefined => {
  const { subject, holds, exits, sessions, faultAt, readyAt } = record;
  const name = holds.findLast(({ at }) => at < faultAt)?.instance;
  const exit = exits.find(({ instance, at }) => instance === name && at > faultAt);
  if (!subject.leadership.isStated || name === undefined || !exit) return undefined;
  const key = sessions.keysAt(faultAt).find(({ instance }) => instance === name);
  const endedAt = key && sessions.endOf(key.session, faultAt);
  if (!key?.timeout || endedAt === undefined) return undefined;
  // A holder that has not reached its servers for long must stop, whether or not its key is left.
  const wasValid = exit.at - faultAt < leastRemaining(millisToNanos(key.timeout));
  const hasAnyWorked = holds.some(({ at }) => exit.at < at && at < endedAt);
  const [laggard] = laggardsAt(exit.at, [name], run);
  if (!wasValid || endedAt < readyAt || hasAnyWorked || !laggard) return undefined;
  return {
    quitter: {
      laggard,
      alike: [laggard],
      symptom: { kind: 'idle', command: undefined },
      restart: undefined,
      precaution: 'no-retry-while-valid',
    },
    text: `${record.shownName(name)} quit ${span(faultAt, exit.at)} after the fault although its lock was still valid, and its key ${key.family} then kept every instance out for ${span(exit.at, endedAt)}`,
  };
};
