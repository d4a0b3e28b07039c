/**
 * Measures how long a dead instance keeps others from its work. The test of the data needs that
 * time, since a pause shows a stale holder only if it outlasts the holder's lock.
 *
 * A call is one unit of the service's work, and it sends requests to Redis or a database. The
 * measurement kills an instance at a request where a second call was kept out, and waits until that
 * call gets in: the takeover. Two things can keep it out. One is a lock. The other is a claim, such
 * as a row that marks a job as taken, which makes the second call think the work is done.
 */

import { WORK_LIMIT } from '../../model/application.ts';
import type { CallProfile } from '../../model/data.ts';
import type { Millis } from '../../model/time.ts';
import type { CaseOutcome } from './case-outcomes.ts';
import type { DataService } from './data-service.ts';
import { casesAt, type DataCase, KILL_HOLDER } from './plan-data.ts';
import { RIVAL_DELAY, type SoundRequest, type Takeover } from './plan-faults.ts';

/** The longest wait for a takeover, unless a server shows the lease or `--ttl` states it. */
const TAKEOVER_LIMIT: Millis = 35_000;

/**
 * What a trial that times a takeover has given: the record of its two calls, a string with the
 * reason why it failed, or undefined if it failed for no known reason.
 */
export type TimingOutcome = CaseOutcome['race'] | string;

/**
 * Whether a server shows a lease that is too long to wait for. The test waits 65 s (`WORK_LIMIT`),
 * or twice the lease that the user has stated with `--ttl`.
 */
export const isLeaseTooLong = ({ lease = 0 }: CallProfile, { ttl }: DataService): boolean =>
  lease > Math.max(WORK_LIMIT, 2 * ttl);

/**
 * @param guarded the requests at which a second call was kept out
 * @param tryAll runs these trials, and resolves to a function that looks up their outcomes
 */
export const measureTakeover = async (
  guarded: readonly SoundRequest[],
  calls: CallProfile,
  service: DataService,
  tryAll: (cases: readonly DataCase[]) => Promise<(timing: DataCase) => TimingOutcome>,
): Promise<Takeover> => {
  // Defined if the requests of a call show a lock with a time to live.
  const { lease } = calls;
  // Nothing has kept a second call out, so there is nothing to measure.
  if (guarded.length === 0) return { kind: 'after', delay: Math.min(lease ?? 0, WORK_LIMIT) };
  if (isLeaseTooLong(calls, service)) return { kind: 'never' };

  const patience = Math.max(TAKEOVER_LIMIT, 2 * service.ttl);
  /**
   * The trial that kills the first instance at this request, on servers of its own. Empty without a
   * request.
   */
  const timingAt = (place: SoundRequest | undefined): DataCase[] =>
    casesAt('kill', place ? [place.at] : [], calls, { spec: KILL_HOLDER, patience }).map(
      (kill) => ({ ...kill, name: `timed-${kill.name}`, isAlone: true, timesTakeover: true }),
    );
  // A second call that was kept out, and did not find the work done, faces a lock. That needs
  // timing only if no server shows its lease.
  const locked = lease === undefined ? guarded.find(({ foundDone }) => !foundDone) : undefined;
  // A second call that finds the work done, although the first has yet to write, faces a claim.
  const claimed = guarded.find(({ foundDone, at }) => foundDone && at.writes);
  const [lockTiming] = timingAt(locked);
  const [claimTiming] = timingAt(claimed);
  const outcomeOf = await tryAll([lockTiming, claimTiming].flatMap((timing) => timing ?? []));

  const ofLock = lockTiming ? takeoverIn(outcomeOf(lockTiming)) : after(lease ?? 0);
  const ofClaim = claimTiming ? takeoverIn(outcomeOf(claimTiming)) : after(0);
  // A claim may rightly stay for good. Then only the lock decides how long a fault must last.
  if (ofClaim.kind === 'never') return { ...ofLock, claimKeptFor: patience };
  // Otherwise both must have ended, so the later one counts. If either was not seen to end, that is
  // the result.
  if (ofLock.kind !== 'after') return ofLock;
  return ofClaim.kind === 'after' ? after(Math.max(ofLock.delay, ofClaim.delay)) : ofClaim;
};

const after = (delay: Millis): Takeover => ({ kind: 'after', delay });

const takeoverIn = (outcome: TimingOutcome): Takeover => {
  if (typeof outcome !== 'object') {
    return { kind: 'unmeasured', cause: outcome ?? 'its run gave no answer' };
  }
  // `barrier` is the server that kept the second call out, and `enteredAfter` is for how long.
  const { barrier, enteredAfter } = outcome;
  // The lock has ended with its holder, so nothing kept the second call out.
  if (barrier === undefined) return after(0);
  // The margin is half of the 1.5 s that a second call gets to notice a free lock.
  return enteredAfter === undefined ? { kind: 'never' } : after(enteredAfter + RIVAL_DELAY / 2);
};
