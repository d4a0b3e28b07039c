/**
 * Plans the trials of the data that inject a fault, from what the races have shown. A race holds
 * back one request of a call for a moment, while a second instance makes the same call. Where
 * something kept that second call out, the faults hold the request until the lock must have ended.
 * A kill is tried at every request. Everything here is a pure function.
 */

import {
  type CallRequest,
  DATA_FAULT_NAMES,
  type DataFault,
  isServerFault,
  RACE_FIRST,
} from '../../model/data.ts';
import type { Millis } from '../../model/time.ts';
import { casesAt, type DataCase, faultFor, type RaceResults } from './plan-data.ts';

export const INJECTED_FAULTS = DATA_FAULT_NAMES.filter((fault) => fault !== 'race');

/** The time that the second call is given to notice that a lock has ended. */
export const RIVAL_DELAY: Millis = 1_500;

/** A request is sound if the invariants were still true after the race at that request. */
export interface SoundRequest {
  readonly at: CallRequest;
  /** The server at which the second call was kept out. Undefined if nothing kept it out. */
  readonly barrier: string | undefined;
  /** The second call behaved like one that finds its work done already. */
  readonly foundDone: true | undefined;
}

/** When a second call gets in after the first instance has died: usually after a `delay`. */
export type Takeover = (
  | { readonly kind: 'after'; readonly delay: Millis }
  /** The lock outlasts the time that the test is willing to wait. */
  | { readonly kind: 'never' }
  /** The test's own run failed, so nothing is known. */
  | { readonly kind: 'unmeasured'; readonly cause: string }
) & {
  /** Set if a dead instance's claim on the work, such as a row, still stood after this time. */
  readonly claimKeptFor?: Millis;
};

export interface FaultPlan {
  /** The trials that the fault needs for an answer. There are none if it does not apply. */
  readonly cases: readonly DataCase[];
  /** Why the fault is not tried. If it has cases, they count as left without an answer. */
  readonly skipped?: string;
}

export interface FaultPlanning extends RaceResults {
  readonly sound: readonly SoundRequest[];
  /** A race breaks the data, and the user has not ignored that bug. */
  readonly hasRace: boolean;
  readonly takeover: Takeover;
}

const LOCK_OUTLASTS_WAIT =
  'its lock outlasts the wait for a takeover. Use a shorter lease, or state it with --ttl';

/** Without a full stop, since reports put it into their own sentences. */
export const failedMeasurementInWords = (cause: string): string =>
  `the test's own measurement of a takeover failed (it times how soon another instance can do the work of a dead one): ${cause.replace(/\.$/, '')}`;

const requestsFor = (
  fault: DataFault,
  { calls, sound, hasRace }: FaultPlanning,
): readonly CallRequest[] => {
  if (fault === 'kill') return calls.requests;
  const guarded = sound.filter(({ barrier }) => barrier !== undefined);
  // With a known race, a fault at an unguarded request could just show that race again.
  if (guarded.length > 0 || hasRace) return guarded.map(({ at }) => at);
  // If no second call is kept out, a longer hold shows only what the holder's own timeouts do, and
  // two requests are enough for that.
  return sound.slice(0, 2).map(({ at }) => at);
};

export const planFault = (fault: DataFault, planning: FaultPlanning): FaultPlan => {
  const { calls, hasRace, takeover } = planning;
  const skip = (reason: string): FaultPlan => ({ cases: [], skipped: reason });
  const requests = requestsFor(fault, planning);
  // While a race breaks the data, only the two faults that find most bugs are still tried.
  if (hasRace && fault !== 'pause' && fault !== 'kill') return skip(RACE_FIRST);
  if (requests.length === 0) {
    return skip(hasRace ? RACE_FIRST : 'the test of two calls at once gave no answer');
  }
  const spec = faultFor(fault, planning);
  // A string says why the fault cannot be tried on these servers.
  if (typeof spec === 'string') return skip(spec);

  const delay = takeover.kind === 'after' ? takeover.delay : 0;
  // How long the second call keeps trying: the time until the lock ends, with a margin, plus time
  // for the call itself. `gap` is the longest pause between two of its requests.
  const patience = Math.round(1.25 * delay + RIVAL_DELAY + 2 * calls.gap);
  const cases = casesAt(fault, requests, calls, { spec, patience });
  // A kill cuts the call short, and a fault of a server takes its lock away. The other faults show
  // nothing unless they outlast the lock.
  const mustOutlastLock = fault !== 'kill' && !isServerFault(fault);
  if (!mustOutlastLock || takeover.kind === 'after') return { cases };
  if (takeover.kind === 'never') return skip(LOCK_OUTLASTS_WAIT);
  return { cases, skipped: failedMeasurementInWords(takeover.cause) };
};
