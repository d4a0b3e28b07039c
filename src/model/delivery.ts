/** What a queue promises about its jobs, and the remedies that the work address honours. */

export const DELIVERIES = ['at-least-once', 'at-most-once', 'exactly-once'] as const;
export type Delivery = (typeof DELIVERIES)[number];

export const forbidsLoss = (promise: Delivery | undefined): boolean =>
  promise === 'at-least-once' || promise === 'exactly-once';
export const forbidsRepeat = (promise: Delivery | undefined): boolean =>
  promise === 'at-most-once' || promise === 'exactly-once';

/** Stands for a new job's number in `--load`. */
export const JOB = '{job}';

/** The headers of a call that can make an overlap or a repeat harmless. */
export interface Safeguards {
  /** A digest of its `Idempotency-Key`. */
  readonly idempotency?: string;
  /** Its `Fencing-Token`, a non-negative integer in decimal. */
  readonly fencing?: string;
}
