/**
 * What a job queue promises about its jobs (`--delivery`), and the HTTP headers with which a job's
 * work can protect itself. The work address honours these headers as a payment API would.
 */

export const DELIVERIES = ['at-least-once', 'at-most-once', 'exactly-once'] as const;
export type Delivery = (typeof DELIVERIES)[number];

export const forbidsLoss = (promise: Delivery | undefined): boolean =>
  promise === 'at-least-once' || promise === 'exactly-once';
export const forbidsRepeat = (promise: Delivery | undefined): boolean =>
  promise === 'at-most-once' || promise === 'exactly-once';

/**
 * The title of a finding: an instance crashes after a call to an API but before it has recorded
 * that call, so a retry makes the call again.
 */
export const REPEAT_AFTER_CRASH = "A crash after the API's answer repeats the call";

/** The placeholder in `--load` that is replaced by the number of each new job. */
export const JOB = '{job}';
