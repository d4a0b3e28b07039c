/**
 * Finds holders that replaced a closed connection and worked on, although their lock belonged to a
 * connection.
 */

import type { Hold } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import { REACTION_TIME } from '../../model/tolerances.ts';

export interface Reconnection {
  readonly closedAt: Nanos;
  readonly reopenedAt: Nanos;
}

/** Undefined if the holder left in time, or was paused meanwhile. */
export const reconnectionOf = (
  { contender, enterAt, certainAt }: Hold,
  { lock, traffic, pauses }: RunState,
): Reconnection | undefined => {
  if (lock.timeout !== undefined || lock.hiddenLease !== undefined) return undefined;
  const process = processOf(contender);
  const [closedAt] = traffic.disconnectsOf(process, enterAt, certainAt);
  const reopenedAt = traffic
    .connectionsOf(process, closedAt ?? NEVER, certainAt)
    .find(({ state }) => state === 'open')?.at;
  if (closedAt === undefined || reopenedAt === undefined) return undefined;
  return certainAt - reopenedAt - pauses.longest(process, reopenedAt, certainAt) > REACTION_TIME
    ? { closedAt, reopenedAt }
    : undefined;
};
