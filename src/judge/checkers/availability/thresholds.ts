/**
 * The check `thresholds`: compares a run with the user's limits, such as `wait.p99 < 500 ms`. It
 * measures the waits for the lock, the share of successful attempts and the rate of grants itself,
 * and takes the other figures from the results of earlier checks. A limit for which there was
 * nothing to measure is neither met nor missed.
 */

import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { reportsItsAttempt, type Turn } from '../../../history/turn.ts';
import { successOf, waitsIn } from '../../../history/waits.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { METRICS, type Metric, parseThreshold, type Threshold } from '../../../model/threshold.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import {
  type CheckResult,
  type CheckVerdict,
  type Figure,
  type Finding,
  figureIn,
} from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { Distribution } from './distribution.ts';

/** The check and the figure that measure each metric. */
const FIGURES: Readonly<Record<Metric, Figure>> = {
  'wait.p50': ['thresholds', 'p50Millis'],
  'wait.p90': ['thresholds', 'p90Millis'],
  'wait.p95': ['thresholds', 'p95Millis'],
  'wait.p99': ['thresholds', 'p99Millis'],
  'wait.max': ['thresholds', 'maxMillis'],
  success: ['thresholds', 'successPercent'],
  rate: ['thresholds', 'grantsPerSecond'],
  'recovery.max': ['liveness', 'longestRecoveryMillis'],
  'ungranted.max': ['liveness', 'longestWithoutGrantMillis'],
  'left.min': ['grant', 'leastLeftMillis'],
  'lost.max': ['lost-signal', 'longestMillis'],
};

const INCLUDES_OUR_WORK =
  "That includes the scenario's work and the test's proxy. The command `compare` measures the lock alone.";

type Measured = Pick<CheckResult, 'name' | 'values'>;

/** One wait may span many refused acquires, also of several keys. */
const measureWaits = (run: RunState, lastAt: Nanos) => {
  const waits = new Distribution();
  const byContender = new Map<string, Distribution>();
  const diedAt = ({ process, from }: Turn): Nanos =>
    run.turns.firstDeathAfter(process, from)?.at ?? NEVER;
  const isBreak = (last: Turn, next: Turn): boolean =>
    last.withdrewAt !== undefined || diedAt(last) < next.from;
  for (const { from, lastTurn } of waitsIn(run, isBreak)) {
    const grantedAt = successOf(lastTurn);
    const to = grantedAt ?? lastTurn.withdrewAt ?? lastAt;
    // A death ends a wait at an unknown time.
    if (!reportsItsAttempt(lastTurn) || diedAt(lastTurn) <= to) continue;
    const own = byContender.getOrInsertComputed(lastTurn.asker, () => new Distribution());
    // A wait without a grant was broken off, so its length is added as a lower bound.
    for (const each of [own, waits]) each.add(nanosToMillis(to - from), grantedAt !== undefined);
  }
  return { waits, byContender };
};

/** Grants per second from the first grant, which does not count, to the last answer. */
const rateOf = ({ grants: { all, acquires } }: RunState): number | null => {
  const [first] = all;
  if (!first) return acquires.length === 0 ? null : 0;
  const length = (acquires.at(-1)?.outcome.at ?? 0) - first.okAt;
  return length > 0 ? (all.length - 1) / (length / 1e9) : null;
};

export const thresholdsCheck = (run: RunState): Checker => ({
  name: 'thresholds',
  conclude(lastAt, before) {
    const { waits, byContender } = measureWaits(run, lastAt);
    const { acquires, all: grants } = run.grants;
    const figures = {
      ...figuresOf(waits),
      successPercent: acquires.length === 0 ? null : (100 * grants.length) / acquires.length,
      grantsPerSecond: rateOf(run),
    };
    const measured: readonly Measured[] = [...before, { name: 'thresholds', values: figures }];
    const limits = run.begin.thresholds.map(parseThreshold).map((threshold) => ({
      threshold,
      value: measuredBy(threshold.metric, measured),
    }));
    const findings = limits.flatMap(({ threshold, value }) => findingsOf(threshold, value));
    // Each limit that is not met has one finding. That finding does not count if there was nothing
    // to measure.
    const missed = findings.filter(({ counts }) => counts).length;
    const met = limits.length - findings.length;
    const values = rounded(figures);
    const unlessMissed: CheckVerdict = met > 0 ? 'pass' : 'info';
    const verdict: CheckVerdict = missed > 0 ? 'fail' : unlessMissed;
    const { p50Millis: p50, p99Millis: p99 } = values;
    return {
      name: 'thresholds',
      verdict,
      measured: {
        what:
          p50 === null || p99 === null
            ? 'no wait was measured'
            : `wait, with the test's work: p50 ${duration(p50)}, p99 ${duration(p99)}`,
        value: limitsInWords({ limits: limits.length, met, missed }),
      },
      values,
      by: Object.fromEntries(
        [...byContender].map(([contender, own]) => [contender, rounded(figuresOf(own))]),
      ),
      findings,
    };
  },
});

const limitsInWords = ({
  limits,
  met,
  missed,
}: Readonly<Record<'limits' | 'met' | 'missed', number>>): string => {
  if (limits === 0) return 'no threshold set';
  const unmeasured = limits - met - missed;
  const unmeasuredNote = unmeasured > 0 ? `, ${unmeasured} with nothing to measure` : '';
  if (missed > 0) return `${missed} of ${limits} missed${unmeasuredNote}`;
  return met > 0
    ? `${plural(met, 'limit')} kept${unmeasuredNote}`
    : `${plural(limits, 'threshold')}, nothing to measure`;
};

/** The value of a metric in these results of checks. Undefined if there was nothing to measure. */
export const measuredBy = (metric: Metric, measured: readonly Measured[]): number | undefined => {
  // A holder that was never told of its lost lock exceeds every limit.
  if (metric === 'lost.max' && figureIn(measured, ['lost-signal', 'never'])) {
    return Number.POSITIVE_INFINITY;
  }
  return figureIn(measured, FIGURES[metric]);
};

/** Empty if the threshold is met. */
const findingsOf = (
  { metric, below, limit, text }: Threshold,
  value: number | undefined,
): Finding[] => {
  if (value === undefined) {
    return [
      {
        check: 'thresholds',
        text: `${text}: there was nothing to measure.`,
        contenders: [],
        lines: [],
        counts: false,
      },
    ];
  }
  const isMet = below ? value < limit : value > limit;
  if (isMet) return [];
  const actual = Number.isFinite(value)
    ? `it was ${inWords(metric, value)}`
    : 'a holder was never told';
  const caveat = FIGURES[metric][0] === 'thresholds' ? ` ${INCLUDES_OUR_WORK}` : '';
  return [
    {
      check: 'thresholds',
      text: `${text}: ${actual}.${caveat}`,
      contenders: [],
      lines: [],
      counts: true,
    },
  ];
};

const figuresOf = (waits: Distribution) => ({
  waits: waits.count,
  p50Millis: waits.quantile(0.5) ?? null,
  p90Millis: waits.quantile(0.9) ?? null,
  p95Millis: waits.quantile(0.95) ?? null,
  p99Millis: waits.quantile(0.99) ?? null,
  maxMillis: waits.count === 0 ? null : waits.max,
});

/** Rounds figures for the report. Limits are compared with the exact figures. */
const rounded = <T extends Readonly<Record<string, number | null>>>(figures: T): T =>
  Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [
      name,
      value === null ? null : Math.round(value * 10) / 10,
    ]),
  ) as T;

const inWords = (metric: Metric, value: number): string => {
  if (METRICS[metric] === 'time') return duration(value);
  const short = Number(value.toPrecision(3));
  return METRICS[metric] === 'share' ? `${short} %` : `${short} a second`;
};
