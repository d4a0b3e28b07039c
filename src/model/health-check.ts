/**
 * The user's health check, with which a supervisor decides whether to restart an instance. It is
 * the path of `--health`, or else the check of the instance's container.
 */

/** The test has run the health check of an instance, as often as a supervisor would. */
export interface HealthLine {
  readonly type: 'health';
  readonly instance: string;
  /** Absent for the check of a container. */
  readonly path?: string;
  /** How its last try ended, as a clause such as `answers 503`. Absent if a try has passed. */
  readonly failure?: string;
  /** It has passed only after a try that failed. */
  readonly isRetry?: true;
}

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
