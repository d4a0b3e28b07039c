/**
 * Parses thresholds. A threshold is a limit that the user sets on a measurement of a run, such as
 * `wait.p99 < 500 ms` or `success > 20 %`. A run that misses one fails.
 */

import { UsageError } from './errors.ts';
import { millisIn } from './length-of-time.ts';

const numberBefore = (unit: string) => (text: string) => {
  const [, number, rest] = /^(\d+(?:\.\d+)?)\s*(.*)$/.exec(text) ?? [];
  return rest === unit ? Number(number) : undefined;
};

/** Each reads a limit of its dimension, and returns undefined for any other text. */
const READERS = { time: millisIn, share: numberBefore('%'), rate: numberBefore('/s') };

/** What can be limited: times in milliseconds, a share in percent, a rate per second. */
export const METRICS = {
  /** From a contender's first attempt to its grant. */
  'wait.p50': 'time',
  'wait.p90': 'time',
  'wait.p95': 'time',
  'wait.p99': 'time',
  'wait.max': 'time',
  /** The share of attempts that were granted. */
  success: 'share',
  /** Grants per second. */
  rate: 'rate',
  /** From the healing of a fault to the next grant. */
  'recovery.max': 'time',
  /** The longest time in which somebody wanted the lock, and nobody was granted it. */
  'ungranted.max': 'time',
  /** What was left of a lease when it was handed out. */
  'left.min': 'time',
  /**
   * Until a holder that had lost the lock was notified. If it never was, every limit is exceeded.
   */
  'lost.max': 'time',
} as const satisfies Readonly<Record<string, keyof typeof READERS>>;
export type Metric = keyof typeof METRICS;

export interface Threshold {
  readonly text: string;
  readonly metric: Metric;
  /** True for `<`, where the measurement must stay below the limit. False for `>`. */
  readonly below: boolean;
  /** In milliseconds, percent, or times a second. */
  readonly limit: number;
}

const FORM = /^([a-z][\w.]*)\s*([<>])\s*(.*)$/;

const isMetric = (name: string): name is Metric => Object.hasOwn(METRICS, name);

const read = (text: string): Threshold | undefined => {
  const [, metric = '', sign, value = ''] = FORM.exec(text.trim()) ?? [];
  if (!isMetric(metric)) return undefined;
  const limit = READERS[METRICS[metric]](value);
  return limit === undefined
    ? undefined
    : { text: text.trim(), metric, below: sign === '<', limit };
};

export const isThreshold = (text: string): boolean => read(text) !== undefined;

/** @throws UsageError naming what cannot be read. */
export const parseThreshold = (text: string): Threshold => {
  const threshold = read(text);
  if (threshold) return threshold;
  throw new UsageError(`threshold "${text}": cannot be read`, {
    hint: `Write wait.p99 < 500 ms, success > 20 % or rate > 5 /s. Known: ${Object.keys(METRICS).join(', ')}.`,
  });
};
