/** Says after the first start of the application whether the time of `--for` will be enough. */

import { duration } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import { stuckAfterOutage } from '../../../model/tolerances.ts';
import { roughly } from '../../../report/terminal/time-left.ts';
import { USUAL_LAP } from './chains.ts';

const MINUTE: Millis = 60_000;
/** The advised time has this much room for a busy machine. */
const MARGIN = 1.5;

export interface FirstStart {
  readonly took: Millis;
  /** How much of the time of `--for` has passed. */
  readonly elapsed: Millis;
  readonly limit: Millis;
  readonly failoverCount: number;
  /** How many runs will go on side by side. */
  readonly runCount: number;
  /** The time that the long outages add. */
  readonly outages?: Millis;
}

/** @param hasOtherParts the test has more to do, so it cannot promise that the time is enough */
export const forecastInWords = (start: FirstStart, hasOtherParts = false): string | undefined => {
  const { took, elapsed, limit, failoverCount, runCount, outages = 0 } = start;
  // Starts hinder each other, but each also waits for a part of its time.
  const usual =
    ((runCount - 1) * took) / 2 + Math.ceil(failoverCount / runCount) * USUAL_LAP + outages;
  const longest = usual + stuckAfterOutage(outages);
  const need = `Your program started in ${duration(took)}. ${failoverCount > 1 ? `The ${failoverCount} failovers` : 'The failover'} should take about ${roughly(usual)} more, or ${roughly(longest)} if an instance stays stuck.`;
  if (hasOtherParts && elapsed + usual <= limit) return undefined;
  if (elapsed + longest <= limit) return `${need} The time of --for is enough.`;
  const advised = Math.ceil((MARGIN * (elapsed + longest)) / MINUTE);
  const shortfall =
    elapsed + usual <= limit
      ? 'The time of --for is enough only if each instance recovers'
      : 'The time of --for is too short, so the kinds that most often fail come first';
  return `${need} ${shortfall}. For a full answer on them, use --for ${advised}m.`;
};
