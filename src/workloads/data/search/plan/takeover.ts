/**
 * Plans the measurement of a takeover. A pause shows a stale holder only if it outlasts the
 * holder's lock, so the test must know how long that lasts.
 *
 * The measurement kills an instance at a place where a lock or a claim kept the rival out, and
 * waits until the rival gets in.
 */

import { WORK_LIMIT } from '../../../../model/application.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import { RIVAL_DELAY } from '../../../../model/takeover-waits.ts';
import type { Millis } from '../../../../model/time.ts';
import type { DataService } from '../../service/data-service.ts';
import { KILL_HOLDER } from './fault-specs.ts';
import { caseOf, type DataCase, killPlacesIn } from './plan-data.ts';
import { longestTakeoverOf, type SafePlace, type Takeover, timeoutsOf } from './plan-faults.ts';

export type TimingOutcome =
  | { readonly kind: 'played'; readonly race: RaceLine }
  | { readonly kind: 'failed'; readonly cause: string };

/**
 * Whether a server shows a lease that is too long to wait for. The user can raise that limit with
 * `--ttl`.
 */
export const isLeaseTooLong = ({ lease = 0 }: CallProfile, { ttl }: DataService): boolean =>
  lease > Math.max(WORK_LIMIT, 2 * ttl);

/** Where a lock and a claim are timed. Each is undefined if there is nothing to time. */
const placesToTime = (
  safePlaces: readonly SafePlace[],
  profile: CallProfile,
): { locked: CallQuery | undefined; claimed: CallQuery | undefined } => {
  // A lock of the database (`blocked`) needs no timing, since it ends with its holder's connection.
  const guarded = safePlaces
    .filter(({ keptOut }) => keptOut !== undefined && keptOut !== 'blocked')
    // The place must come again in the next call, which is not certain for a read or a shared
    // query. A worker's kills are timed by plan-jobs.ts.
    .filter(({ at }) => at.role !== 'read' && !at.isShared && !at.worker);
  // These places are preferred, since a kill is tried there anyway.
  const killPlaces = killPlacesIn(profile);
  const placeOf = (candidates: readonly SafePlace[]) =>
    (candidates.find(({ at }) => killPlaces.includes(at)) ?? candidates[0])?.at;
  return {
    // A rival that was kept out, and did not find the work done, faces a lock. That needs timing
    // only if no server shows its lease.
    locked:
      profile.lease === undefined
        ? placeOf(guarded.filter(({ foundDone }) => !foundDone))
        : undefined,
    // A rival that finds the work done, although the victim has yet to write, faces a claim.
    claimed: placeOf(guarded.filter(({ foundDone, at }) => foundDone && at.writes)),
  };
};

export interface TakeoverPlan {
  readonly cases: readonly DataCase[];
  /** Call it when those trials have been run, with a function that looks up their outcomes. */
  takeoverFrom(outcomeOf: (timing: DataCase) => TimingOutcome): Takeover;
}

/** Both a lock and a claim must have ended, so the later one counts. */
const laterOf = (ofLock: Takeover, ofClaim: Takeover, claimPatience: Millis): Takeover => {
  // A claim may rightly stay for good. Then only the lock decides how long a fault must last.
  if (ofClaim.kind === 'never') return { ...ofLock, claimKeptFor: claimPatience };
  if (ofLock.kind !== 'after') return ofLock;
  return ofClaim.kind === 'after' ? takeoverAfter(Math.max(ofLock.delay, ofClaim.delay)) : ofClaim;
};

/** The trials that time a takeover are ordinary kills, in which the rival keeps trying for long. */
export const planTakeover = (
  safePlaces: readonly SafePlace[],
  profile: CallProfile,
  service: DataService,
): TakeoverPlan => {
  const { lease } = profile;
  if (isLeaseTooLong(profile, service)) {
    const hasKeptOut = safePlaces.some(({ keptOut }) => keptOut !== undefined);
    return {
      cases: [],
      takeoverFrom: () => (hasKeptOut ? { kind: 'never' } : takeoverAfter(WORK_LIMIT)),
    };
  }

  // Consul's defaults alone keep the lock of a dead instance for 45 s.
  const endsWithSession = profile.requests.some(
    ({ takesLock }) => takesLock === 'ephemeral' || takesLock === 'queue',
  );
  const longestLease = endsWithSession && lease === undefined ? WORK_LIMIT : 1.25 * (lease ?? 0);
  const patience = Math.max(longestTakeoverOf(service), longestLease);
  // Most claims stay for good, and waiting for each would be slow. So in a test of several requests
  // (only there is `access` set), a claim is watched only for `--ttl`.
  const claimPatience = profile.access ? timeoutsOf(profile, service) : patience;
  const { locked, claimed } = placesToTime(safePlaces, profile);
  // A retry might meet its own idempotency key, and never get as far as the lock.
  const rival = profile.identity === 'job' && ({ followUp: 'new' } as const);
  const timing = (at: CallQuery | undefined, limit: Millis): DataCase | undefined =>
    at && caseOf({ fault: 'kill', at, patience: limit, ...rival }, profile, KILL_HOLDER);
  const ofLock = timing(locked, patience);
  const ofClaim = claimed === locked ? undefined : timing(claimed, claimPatience);
  return {
    cases: [ofLock, ofClaim].flatMap((dataCase) => dataCase ?? []),
    takeoverFrom: (outcomeOf) =>
      laterOf(
        ofLock ? takeoverIn(outcomeOf(ofLock)) : takeoverAfter(lease ?? 0),
        ofClaim ? takeoverIn(outcomeOf(ofClaim)) : takeoverAfter(0),
        claimPatience,
      ),
  };
};

const takeoverAfter = (delay: Millis): Takeover => ({ kind: 'after', delay });

const takeoverIn = (outcome: TimingOutcome): Takeover => {
  if (outcome.kind === 'failed') return { kind: 'unmeasured', cause: outcome.cause };
  const { keptOut, enteredAfter } = outcome.race;
  // The lock has ended with its holder, so nothing kept the rival out.
  if (keptOut === undefined) return takeoverAfter(0);
  return enteredAfter === undefined
    ? { kind: 'never' }
    : takeoverAfter(enteredAfter + RIVAL_DELAY / 2);
};

/** The takeover of a lock that a worker takes in its job, as far as a server shows its lease. */
export const takeoverInWorker = (
  worker: string,
  profile: CallProfile,
  service: DataService,
): Takeover => {
  const hasLock = profile.requests.some((at) => at.worker === worker && at.isLocked && !at.isQueue);
  if (!hasLock) return takeoverAfter(0);
  return isLeaseTooLong(profile, service) ? { kind: 'never' } : takeoverAfter(profile.lease ?? 0);
};
