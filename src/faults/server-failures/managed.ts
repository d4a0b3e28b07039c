/** The kinds of failover of a managed Redis, whose one address moves to the new primary. */

import {
  COMMON_FAILOVERS,
  type Failovers,
  impossible,
  LONG_GAP,
  NO_SENTINELS,
  slowElection,
} from './failover.ts';
import { demotion, HAND_OVER, inject, promotion } from './steps.ts';

export const MANAGED_FAILOVERS: Failovers = {
  ...COMMON_FAILOVERS,
  'slow-election': slowElection(LONG_GAP),
  demoted: {
    steps: [inject('handover', { ...HAND_OVER, connections: 'keep' }), promotion(), demotion()],
  },
  'frozen-with-sentinel': NO_SENTINELS,
  'sentinels-restart': NO_SENTINELS,
  'subscription-killed': impossible(
    'behind one address, every subscription is on the primary, and dies when that is killed',
  ),
};
