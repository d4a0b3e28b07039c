/**
 * How long a scenario usually takes, as measured: precise enough to distribute runs evenly. To
 * measure again, from the JSON of `run all`: jq '.trials | group_by(.scenario) |
 * map({(.[0].scenario): (map(.took) | add / length / 1000 | ceil)}) | add' runs.json
 */
import type { Millis } from '../../model/time.ts';
import usualSeconds from './usual-seconds.json' with { type: 'json' };

/** Seconds for a scenario without a measurement, such as a user's own. */
const UNKNOWN = 10;

const known: Readonly<Record<string, number>> = usualSeconds;

export const usualTimeOf = (scenario: string): Millis =>
  (Object.hasOwn(known, scenario) ? (known[scenario] ?? UNKNOWN) : UNKNOWN) * 1_000;
