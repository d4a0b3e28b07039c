/** What a failover does to the connections of clients, played while the servers stay as they are. */

import { type Millis, nanosToMillis } from '../../model/time.ts';
import { SERVER_DELAY, stuckAfterOutage } from '../../model/tolerances.ts';
import { type Failover, type Failovers, LONG_GAP } from './failover.ts';
import { afterSessions, delayed, heal, inject } from './steps.ts';

interface InterruptedServers {
  /** Default: all servers of the lock at once. */
  readonly server?: string;
  /** The clients then stay away until their sessions have expired. */
  readonly hasSessions?: boolean;
}

const targetOf = ({ server }: InterruptedServers) => (server === undefined ? {} : { server });

const closedFor = (gap: Millis, servers: InterruptedServers): Failover => {
  const reopen = heal('return', 'close');
  return {
    steps: [
      inject('close', { kind: 'close-connections', ...targetOf(servers) }),
      servers.hasSessions
        ? afterSessions({ plus: nanosToMillis(SERVER_DELAY), atLeast: gap }, reopen)
        : delayed(gap, reopen),
    ],
  };
};

export const interruptionsOf = (servers: InterruptedServers): Failovers => ({
  closed: closedFor(LONG_GAP, servers),
  silent: { steps: [inject('silence', { kind: 'silence-connections', ...targetOf(servers) })] },
});

/** The failover of a hosted database often takes one to two minutes. */
export const USUAL_OUTAGE: Millis = 90_000;

export const longOutageOf = (servers: InterruptedServers, length: Millis): Failover => ({
  ...closedFor(length, servers),
  stuckAfter: stuckAfterOutage(length),
});
