/** The kinds of failover under Redis Sentinel. */

import { COMMON_FAILOVERS, type Failovers } from './failover.ts';

const NOT_PLAYED = { whyNot: 'the test does not play it on Sentinel' };

export const SENTINEL_FAILOVERS: Failovers = {
  ...COMMON_FAILOVERS,
  'slow-election': NOT_PLAYED,
  demoted: {
    whyNot: 'Sentinel closes the connections of a demoted primary; --on managed tries it',
  },
  'frozen-with-sentinel': NOT_PLAYED,
  'sentinels-restart': NOT_PLAYED,
  'subscription-killed': NOT_PLAYED,
};
