/** Says after the first start of the application whether the time of `--for` will be enough. */

import { duration } from '../../../model/phrases.ts';
import { sum } from '../../../model/sum.ts';
import type { Millis } from '../../../model/time.ts';
import { stuckAfterOutage } from '../../../model/tolerances.ts';
import { roughly } from '../../../report/terminal/time-left.ts';
import type { SetupCost } from '../../../testbed/setup-dump.ts';
import { USUAL_LAP } from './chains.ts';

const MINUTE: Millis = 60_000;
/** The advised time has this much room for a busy machine. */
const MARGIN = 1.5;

export interface FirstStart {
  /** With the setup. */
  readonly took: Millis;
  readonly isCostly?: boolean | undefined;
  /** Its slow parts that fill the servers. */
  readonly setups?: readonly SetupCost[];
  /** It was that of the test's first run, so each run of the failovers has yet to start. */
  readonly isOfFirstRun?: boolean;
  /** How much of the time of `--for` has passed. */
  readonly elapsed: Millis;
  readonly limit: Millis;
  readonly failoverCount: number;
  /** How many runs will go on side by side. */
  readonly runCount: number;
  /** The time that the long outages add. */
  readonly outages?: Millis;
}

const startInWords = ({ took, setups = [] }: FirstStart): string => {
  const parts = setups.map(
    (setup) =>
      `${setup.name} took ${duration(setup.took)} and ${setup.isRepeated ? 'runs again for each start' : 'is not repeated'}`,
  );
  const ofSetups = parts.length > 0 ? `, of which ${parts.join(', while ')}` : '';
  return `Your program started in ${duration(took)}${ofSetups}.`;
};

/** How much longer the failovers take if each instance recovers. */
const usualTimeAfter = (start: FirstStart): Millis => {
  const { took, setups = [], failoverCount, runCount, outages = 0 } = start;
  const laterStart = took - sum(setups.map((setup) => (setup.isRepeated ? 0 : setup.took)));
  // The runs start one after the other, and the early ones take more of the failovers.
  const starts = (start.isOfFirstRun ? laterStart : 0) + ((runCount - 1) * laterStart) / 2;
  return starts + Math.ceil(failoverCount / runCount) * USUAL_LAP + outages;
};

export const hasTimeToSpare = (start: FirstStart): boolean =>
  start.elapsed + usualTimeAfter(start) <= start.limit;

/** @param hasOtherParts the test has more to do, so it cannot promise that the time is enough */
export const forecastInWords = (start: FirstStart, hasOtherParts = false): string | undefined => {
  const { elapsed, limit, failoverCount, outages = 0 } = start;
  const usual = usualTimeAfter(start);
  const longest = usual + stuckAfterOutage(outages);
  const need = `${startInWords(start)} ${failoverCount > 1 ? `The ${failoverCount} failovers` : 'The failover'} should take about ${roughly(usual)} more, or ${roughly(longest)} if an instance stays stuck.`;
  if (hasOtherParts && hasTimeToSpare(start)) return start.isCostly ? need : undefined;
  if (elapsed + longest <= limit) return `${need} The time of --for is enough.`;
  const advised = Math.ceil((MARGIN * (elapsed + longest)) / MINUTE);
  const shortfall = hasTimeToSpare(start)
    ? 'The time of --for is enough only if each instance recovers'
    : 'The time of --for is too short, so the kinds that most often fail come first';
  return `${need} ${shortfall}. For a full answer on them, use --for ${advised}m.`;
};
