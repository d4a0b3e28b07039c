/** The time within which something still counts as going on after a failover. */

import { millisToNanos, type Nanos } from '../../model/time.ts';
import { LATELY, STEADY_WORK } from '../../model/tolerances.ts';
import type { RunSettings } from '../run-description.ts';

/** How recent a symptom must be to count as ongoing. It is a third of the wait. */
export const latelyIn = ({ recoverWithin }: RunSettings): Nanos =>
  recoverWithin === undefined
    ? LATELY
    : Math.min(LATELY, Math.max(STEADY_WORK, millisToNanos(recoverWithin) / 3));
