/**
 * The user's health check, with which a supervisor decides whether to restart an instance. It is
 * the path of `--health`, or else the check of the instance's container.
 */

/**
 * What the health check of an instance says while that is stuck.
 * - `passes`: it does not notice.
 * - `passes-retry`: it fails too briefly for a restart. It may have healed the instance.
 * - `fails`: it had passed before the fault.
 * - `fails-anyway`: it had failed before the fault too, so it proves nothing.
 * - `unknown`: the test has not run it both times.
 */
export const HEALTH_RESULTS = [
  'passes',
  'passes-retry',
  'fails',
  'fails-anyway',
  'unknown',
] as const;
