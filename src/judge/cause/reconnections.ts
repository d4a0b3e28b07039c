/**
 * Finds a holder whose lock belonged to a connection, and that silently replaced this connection
 * and worked on. For example, a PostgreSQL advisory lock is free as soon as its connection closes,
 * and a client that reconnects does not get it back.
 */

import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';
import { REACTION_TIME } from '../../model/tolerances.ts';

export interface Reconnection {
  readonly closedAt: Nanos;
  readonly reopenedAt: Nanos;
}

/**
 * Undefined if the lock outlasts its connection, as a lease or a session does, or if the holder did
 * not reconnect. Also undefined if it left the critical section soon after reconnecting, since a
 * correct holder needs a moment to react.
 */
export const reconnectionOf = (
  { contender, enterAt, certainAt }: Hold,
  { begin, lock, traffic, pauses }: RunState,
): Reconnection | undefined => {
  const hasLease = lock.timeout !== undefined || lock.hiddenLease !== undefined;
  if (hasLease && !begin.endsWithConnection) return undefined;
  const process = processOf(contender);
  const [closedAt] = traffic.disconnectsOf(process, enterAt, certainAt);
  const reopenedAt = traffic
    .connectionsOf(process, closedAt ?? NEVER, certainAt)
    .find(({ state }) => state === 'open')?.at;
  if (closedAt === undefined || reopenedAt === undefined) return undefined;
  const workedOn = certainAt - reopenedAt - pauses.longest(process, reopenedAt, certainAt);
  return workedOn > REACTION_TIME ? { closedAt, reopenedAt } : undefined;
};
