/** What a failover does to the connections of clients, played while the servers stay as they are. */

import { nanosToMillis } from '../../model/time.ts';
import { SERVER_DELAY } from '../../model/tolerances.ts';
import { type Failovers, LONG_GAP } from './failover.ts';
import { afterSessions, delayed, heal, inject } from './steps.ts';

interface InterruptedServers {
  /** Default: all servers of the lock at once. */
  readonly server?: string;
  /** The clients then stay away until their sessions have expired. */
  readonly hasSessions?: boolean;
}

export const interruptionsOf = ({ server, hasSessions }: InterruptedServers): Failovers => {
  const target = server === undefined ? {} : { server };
  const reopen = heal('return', 'close');
  return {
    closed: {
      steps: [
        inject('close', { kind: 'close-connections', ...target }),
        hasSessions
          ? afterSessions({ plus: nanosToMillis(SERVER_DELAY), atLeast: LONG_GAP }, reopen)
          : delayed(LONG_GAP, reopen),
      ],
    },
    silent: { steps: [inject('silence', { kind: 'silence-connections', ...target })] },
  };
};
