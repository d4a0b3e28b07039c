/** What stands in for a failover on a server that the test cannot fail over. */

import { type Failovers, LONG_GAP } from './failover.ts';
import { delayed, heal, inject } from './steps.ts';

/** @param server default: all servers of the lock at once */
export const interruptionsOf = (server?: string): Failovers => {
  const target = server === undefined ? {} : { server };
  return {
    closed: {
      steps: [
        inject('close', { kind: 'close-connections', ...target }),
        delayed(LONG_GAP, heal('return', 'close')),
      ],
    },
    silent: { steps: [inject('silence', { kind: 'silence-connections', ...target })] },
  };
};
