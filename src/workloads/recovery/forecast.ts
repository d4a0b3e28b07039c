/** Says after the first start of the application whether the time of `--for` will be enough. */

import { duration } from '../../model/phrases.ts';
import { isOnlyFailovers, isOnlyRecovery } from '../../model/question.ts';
import type { Millis } from '../../model/time.ts';
import { STUCK_AFTER, stuckAfterOutage } from '../../model/tolerances.ts';
import { roughly } from '../../report/terminal/time-left.ts';
import type { SetupCost } from '../../testbed/setup-dump.ts';
import { NO_TRIALS, type TrialCost } from '../data/search/plan/cost-of-lost-writes.ts';
import { USUAL_LAP } from './chains.ts';

const MINUTE: Millis = 60_000;
/** The advised time has this much room for a busy machine. */
const MARGIN = 1.5;
const NO_OUTAGES = { count: 0, time: 0 };

export interface FirstStart {
  /** With the servers and the setup. */
  readonly took: Millis;
  readonly isCostly?: boolean | undefined;
  /** Its slow parts that fill the servers. */
  readonly setups?: readonly SetupCost[];
  /** It was that of the test's first run, so each run of the failovers has yet to start. */
  readonly isOfFirstRun?: boolean;
  /** How long a further start takes, which is less if it gets a dump. */
  readonly laterStart: Millis;
  /** When the failovers have begun to start. Like `elapsed`, it counts from the start of `--for`. */
  readonly began: Millis;
  readonly elapsed: Millis;
  readonly limit: Millis;
  readonly failoverCount: number;
  /** In how many of them instances often get stuck. */
  readonly riskyCount: number;
  /** How many runs will go on side by side. */
  readonly runCount: number;
  /** How many of the failovers are long outages, and how long one of those lasts. */
  readonly outages?: { readonly count: number; readonly time: Millis };
  /** The trials of lost writes, which begin now. */
  readonly trials?: TrialCost;
}

const startInWords = ({ took, setups = [] }: FirstStart): string => {
  const parts = setups.map(
    (setup) =>
      `${setup.name} took ${duration(setup.took)} and ${setup.isRepeated ? 'runs again for each start' : 'is not repeated'}`,
  );
  const ofSetups = parts.length > 0 ? `, of which ${parts.join(', while ')}` : '';
  return `Your program and its servers started in ${duration(took)}${ofSetups}.`;
};

/** How much longer the failovers take if each instance recovers. */
const usualTimeAfter = (start: FirstStart): Millis => {
  const { laterStart, failoverCount, runCount, outages = NO_OUTAGES, trials = NO_TRIALS } = start;
  // The starts share the processors, so the last run begins when all others have started.
  const starts = (start.isOfFirstRun ? runCount : runCount - 1) + trials.starts;
  const laps = Math.ceil(failoverCount / runCount) * USUAL_LAP;
  const longWaits = Math.ceil(outages.count / runCount) * outages.time;
  const whole = starts * laterStart + Math.max(laps, longWaits + USUAL_LAP);
  const ofTrials = trials.starts * laterStart + trials.time;
  return Math.max(USUAL_LAP, start.began + whole - start.elapsed, ofTrials);
};

/** What stuck instances add. Each run waits for them in its risky failovers, and restarts them. */
const timeOfStuck = ({ riskyCount, runCount, laterStart, outages }: FirstStart): Millis => {
  const afterOutage = outages?.count ? stuckAfterOutage(outages.time) : 0;
  const waits = Math.max(1, Math.ceil(riskyCount / runCount));
  return Math.max(afterOutage, waits * (STUCK_AFTER + laterStart));
};

const hasTimeToSpare = (start: FirstStart): boolean =>
  start.elapsed + usualTimeAfter(start) <= start.limit;

/**
 * What a test does beside the failovers: nothing, the trials that lose a write or a lock in a
 * failover, or also the races and faults of other situations.
 */
type OtherParts = 'none' | 'failover-trials' | 'other-situations';

export const otherPartsOf = (only: readonly string[] | undefined): OtherParts => {
  if (isOnlyRecovery(only)) return 'none';
  return isOnlyFailovers(only) ? 'failover-trials' : 'other-situations';
};

export const forecastInWords = (start: FirstStart, otherParts: OtherParts): string | undefined => {
  const { elapsed, limit, failoverCount } = start;
  const usual = usualTimeAfter(start);
  const longest = usual + timeOfStuck(start);
  const need = `${startInWords(start)} ${failoverCount > 1 ? `The ${failoverCount} failovers` : 'The failover'} should take about ${roughly(usual)} more, or ${roughly(longest)} if an instance stays stuck.`;
  // The failovers of a quick application say little about how long such a test takes.
  if (otherParts === 'other-situations' && !start.isCostly && hasTimeToSpare(start)) {
    return undefined;
  }
  // Only the races show how many trials a lock needs, so no other test can promise enough time.
  if (elapsed + longest <= limit) {
    return otherParts === 'none' ? `${need} The time of --for is enough.` : need;
  }
  const advised = Math.ceil((MARGIN * (elapsed + longest)) / MINUTE);
  const shortfall = hasTimeToSpare(start)
    ? 'The time of --for is enough only if each instance recovers'
    : 'The time of --for is too short, so the failovers that most often show a problem come first';
  return `${need} ${shortfall}. For a full answer on them, use --for ${advised}m.`;
};
