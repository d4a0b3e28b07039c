/**
 * Finds an application that keeps its lock after its work has failed, as when a `finally` is
 * missing. The test makes the work of one instance fail, and this file checks that the lock is
 * given up.
 *
 * An instance may keep its lock while it waits to retry the work, so only a long wait without a
 * retry proves a leak.
 */

import { expiryOf, renewalsOf, storedEndOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { WorkFailure } from '../../history/work-record.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import { BACKOFF } from '../../model/tolerances.ts';
import { entryUnder, LONGEST_RETRY_WAIT } from '../checkers/availability/left-lease.ts';
import { type Accusation, changeLine } from './proof.ts';

/** The test fails either the work on one key, or an SQL statement, which has no key. */
const failureLine = ({ at, line, instance, key }: WorkFailure): ProofLine => ({
  at,
  line,
  actor: 'test',
  text: `fails ${key === undefined ? 'a statement' : 'the work'} of ${instance}`,
});

/**
 * Proves the leak from the record of the server: the instance's entry stayed, and no expiry was
 * about to end it.
 */
const keptEntry = (
  failure: WorkFailure,
  run: RunState,
): Pick<Accusation, 'text' | 'proof'> | undefined => {
  const { instance, at } = failure;
  const entry = entryUnder(failure, run);
  if (!entry || entry.to - at < LONGEST_RETRY_WAIT) return undefined;
  // An instance may rightly renew its lock while it waits to retry the work, so renewals within
  // `BACKOFF` of the failure do not count.
  const renewal = renewalsOf(entry).findLast((change) => change.at > at + BACKOFF);
  const livesWithSession = entry.created.ephemeral === true;
  const isKeptAlive = renewal !== undefined || livesWithSession;
  // The entry has no time to live, and its value states no end of a lease either.
  const neverExpires = expiryOf(entry) === NEVER && storedEndOf(entry) === undefined;
  const hasAllWorkStopped = run.work.attempts.every(({ began }) => began.at < at);
  // An application that locks each piece of work separately must give the entry up. Any other, such
  // as a leader, may keep its entry, but must then go on working.
  const isKept = run.subject.locksEachPieceOfWork
    ? isKeptAlive || neverExpires
    : isKeptAlive && hasAllWorkStopped;
  if (!isKept) return undefined;
  return {
    text: `The work of ${instance} failed. ${span(at, entry.to)} later it still ${renewal ? 'renewed' : 'had'} the lock, and no other instance had entered.`,
    proof: [
      changeLine(entry.created),
      failureLine(failure),
      ...(renewal ? [changeLine(renewal, 'and nobody works')] : []),
    ],
  };
};

/**
 * Proves the leak without a record of the server. The test kills the instance in the end, and if
 * only that lets a rival in, the instance had the lock.
 */
const keptUntilKilled = (
  failure: WorkFailure,
  { turns, work }: RunState,
): Pick<Accusation, 'text' | 'proof'> | undefined => {
  const { instance, at } = failure;
  const kill = turns.firstDeathAfter(instance, at);
  const firstRivalWork = work.successorOf(failure);
  if (
    !kill ||
    !firstRivalWork ||
    firstRivalWork.began.at < kill.at ||
    kill.at - at < LONGEST_RETRY_WAIT
  ) {
    return undefined;
  }
  // If the instance has worked again meanwhile, it may have released the lock and won it back each
  // time, because its timer fires before those of its rivals.
  const hasWorkedAgain = work.attempts.some(
    ({ key, began }) => key === firstRivalWork.key && began.at > at && began.at < kill.at,
  );
  if (hasWorkedAgain) return undefined;
  return {
    text: `The work of ${instance} failed. No other instance entered for ${span(at, kill.at)}, until the test killed ${instance}.`,
    proof: [
      failureLine(failure),
      { at: kill.at, line: kill.line, actor: 'test', text: `kill ${instance}` },
      { ...firstRivalWork.began, actor: firstRivalWork.instance, text: 'begins its work' },
    ],
  };
};

/** Judges the last failure of the run, unless another fault may have hindered the release. */
export function* letGoAfterFailure(run: RunState): Generator<Accusation> {
  const failure = run.work.failures.at(-1);
  const mayBeHindered = run.faults.all.some(({ kind }) => !effectsOf(kind).sparesLock);
  if (!failure || mayBeHindered) return;
  // If another instance worked later, the lock did become free, and only the kill can prove a leak.
  const hasOtherInstanceWorked = run.work.successorOf(failure) !== undefined;
  const evidence =
    (hasOtherInstanceWorked ? undefined : keptEntry(failure, run)) ?? keptUntilKilled(failure, run);
  if (evidence) {
    yield {
      ...evidence,
      name: 'residue:kept-after-failure',
      contenders: [failure.instance],
      key: failure.key ?? '',
    };
  }
}
