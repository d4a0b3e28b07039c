/**
 * How long each built-in scenario usually takes. The figures are measured, and precise enough to
 * order runs and to distribute them evenly over machines. To measure them again, give the JSON of
 * `run all` to this command:
 *
 * jq '.trials | group_by(.scenario) | map({(.[0].scenario): (map(.took) | add / length / 1000 |
 * ceil)}) | add' runs.json
 */

import type { Millis } from '../../model/time.ts';
import usualSeconds from './usual-seconds.json' with { type: 'json' };

/** Seconds for a scenario without a measurement, such as a user's own. */
const UNKNOWN = 10;

const known: Readonly<Record<string, number>> = usualSeconds;

export const usualTimeOf = (scenario: string): Millis =>
  (Object.hasOwn(known, scenario) ? (known[scenario] ?? UNKNOWN) : UNKNOWN) * 1_000;
