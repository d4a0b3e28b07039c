/**
 * The kinds of failover after which each instance must work again. Histories and reports store
 * these ids. src/faults/server-failures says how each kind is played.
 */

/** Each text follows "What if". They are in the order of a report. */
export const FAILOVERS = {
  killed: 'the primary is killed',
  'slow-election': 'the election is slow',
  demoted: 'the primary is demoted',
  frozen: 'the primary freezes',
  'frozen-with-sentinel': 'a sentinel freezes with it',
  'sentinels-restart': 'all sentinels restart',
  'subscription-killed': "a subscription's node dies",
  planned: 'the failover is planned',
  twice: 'a second failover follows',
} as const;

export type FailoverId = keyof typeof FAILOVERS;

export const FAILOVER_IDS = Object.keys(FAILOVERS) as readonly FailoverId[];
