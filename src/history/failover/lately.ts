/** The time within which something still counts as going on after a failover. */

import type { Nanos } from '../../model/time.ts';
import { LATELY, STEADY_WORK } from '../../model/tolerances.ts';
import type { RunSettings } from '../run-description.ts';

/**
 * How recent a symptom must be to count as ongoing at the time `to`. An instance is also judged when
 * the user's limit passes, and then it is a third of the wait so far.
 */
export const latelyIn = (
  { begin, readyAt }: { readonly begin: RunSettings; readonly readyAt: Nanos },
  to: Nanos,
): Nanos =>
  begin.recoverWithin === undefined
    ? LATELY
    : Math.min(LATELY, Math.max(STEADY_WORK, (to - readyAt) / 3));
