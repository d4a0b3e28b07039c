/**
 * The stored names of the situation `recovery`, which asks whether each instance works again after
 * a failover. Each kind of failover has a run of its own.
 */

/** Reports name such a run with this prefix and the name of its failover. */
export const RECOVERY_PREFIX = 'recovery/';

/**
 * - `recovered`: each instance works again, although it may have been slow or have crashed.
 * - `stuck`: an instance has work to do, and does not do it. That is a bug.
 * - `unprepared`: the same, but nothing has closed its connection, or a lock that nobody uses has kept
 *   it out. That is a missing precaution.
 * - `late`: an instance has missed the limit of `--recover-within`, and is not proved to be stuck.
 * - `open`: the run shows none of these.
 */
export const RECOVERY_OUTCOMES = ['recovered', 'stuck', 'unprepared', 'late', 'open'] as const;

/**
 * Why a failover was not played. Only the last two leave a question open.
 * - `left-out`: the user has left it out, or has not asked for it.
 * - `impossible`: these servers fail over, but never in this way.
 * - `unsupported`: the test cannot play it on this kind of server, or it does not apply to the work.
 * - `failed`: the test has tried in vain to prepare it.
 */
export const UNTRIED_REASONS = [
  'left-out',
  'impossible',
  'unsupported',
  'failed',
  'out-of-time',
] as const;
export type UntriedReason = (typeof UNTRIED_REASONS)[number];
