/** The duty "let go" after failed work. A copy may keep its lock while it waits to try again, so only a long wait without a try proves a leak. */

import { type Entry, expiryOf, releaseOf, renewalsOf, storedEndOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { WorkFailure } from '../../history/work-record.ts';
import { WORK_LIMIT } from '../../model/application.ts';
import type { ProofLine } from '../../model/duty.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { hasPhases } from '../../model/found-lock.ts';
import { span } from '../../model/phrases.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { BACKOFF, CLEANUP_TIME, CLOCK_ERROR, nearlyAll } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { type Accusation, changeLine } from './proof.ts';

const LONGEST_RETRY_WAIT = nearlyAll(nanos(WORK_LIMIT));

/** The entry on which the failed work rested. */
const entryUnder = ({ copy, at }: WorkFailure, { entries, turns }: RunState): Entry | undefined =>
  entries.ofProcess(copy, at).find((entry) => turns.ofOwner(entry, at).length > 0);

const failureLine = ({ at, line, copy, key }: WorkFailure): ProofLine => ({
  at,
  line,
  actor: 'test',
  text: `fails ${key === undefined ? 'a statement' : 'the work'} of ${copy}`,
});

/** The watch shows an entry that no lease is about to end. A leader may keep it, but must then go on working. */
const keptEntry = (failure: WorkFailure, run: RunState): Pick<Accusation, 'text' | 'proof'> | undefined => {
  const { copy, at } = failure;
  const entry = entryUnder(failure, run);
  if (!entry || entry.to - at < LONGEST_RETRY_WAIT) return undefined;
  const renewal = renewalsOf(entry).findLast((change) => change.at > at + BACKOFF);
  const isTended = renewal !== undefined || entry.created.ephemeral === true;
  const isKept = hasPhases(run.begin.foundLock)
    ? isTended || (expiryOf(entry) === NEVER && storedEndOf(entry) === undefined)
    : isTended && run.work.pieces.every(({ began }) => began.at < at);
  if (!isKept) return undefined;
  return {
    text: `The work of ${copy} failed. ${span(at, entry.to)} later it still ${renewal ? 'renewed' : 'had'} the lock, and no other copy had entered.`,
    proof: [changeLine(entry.created), failureLine(failure), ...(renewal ? [changeLine(renewal, 'and nobody works')] : [])],
  };
};

/** Without a watch, the test kills the copy in the end. If that lets a rival in, the copy had the lock. */
const keptUntilKilled = (failure: WorkFailure, { turns, work }: RunState): Pick<Accusation, 'text' | 'proof'> | undefined => {
  const { copy, at } = failure;
  const [kill, next] = [turns.deaths.find((death) => death.contender === copy && death.at > at), work.successorOf(failure)];
  if (!kill || !next || next.began.at < kill.at || kill.at - at < LONGEST_RETRY_WAIT) return undefined;
  return {
    text: `The work of ${copy} failed. No other copy entered for ${span(at, kill.at)}, until the test killed ${copy}.`,
    proof: [
      failureLine(failure),
      { at: kill.at, line: kill.line, actor: 'test', text: `kill ${copy}` },
      { ...next.began, actor: next.copy, text: 'enters' },
    ],
  };
};

export function* letGoAfterFailure(run: RunState): Generator<Accusation> {
  const failure = run.work.failures.at(-1);
  if (!failure || run.faults.all.some(({ kind }) => !effectsOf(kind).sparesLock)) return;
  const kept = (run.work.successorOf(failure) ? undefined : keptEntry(failure, run)) ?? keptUntilKilled(failure, run);
  if (kept) yield { ...kept, name: 'residue:kept-after-failure', contenders: [failure.copy], key: failure.key ?? '' };
}

/** When the lease that a failure left behind ended, or will end. Undefined if the copy released it or tried again. */
const leaseLeftBy = (failure: WorkFailure, run: RunState): Nanos | undefined => {
  const { begin, work, lock } = run;
  const next = work.pieces.find(({ key, began }) => began.at > failure.at && key === (failure.key ?? key))?.began.at ?? NEVER;
  if (begin.foundLock) {
    const entry = hasPhases(begin.foundLock) ? entryUnder(failure, run) : undefined;
    const end = entry && Math.min(expiryOf(entry), storedEndOf(entry) ?? NEVER);
    const isLeft = entry && !releaseOf(entry) && (entry.ended !== undefined || entry.to - failure.at > LONGEST_RETRY_WAIT);
    return isLeft && end !== undefined && end < next + CLOCK_ERROR && end - failure.at > CLEANUP_TIME ? end : undefined;
  }
  const { interval = 0, backOff = interval } = begin.application ?? {};
  const isLeaseLong = lock.session !== undefined && lock.earliestExpiry > 2 * nanos(backOff) + CLEANUP_TIME;
  return isLeaseLong && !begin.jobs && next < NEVER && next - failure.at > lock.earliestExpiry ? next : undefined;
};

/** No breach, but a missing precaution. */
export const waitedOutLease = (run: RunState): Finding | undefined => {
  for (const failure of run.work.failures) {
    const { copy, at, line } = failure;
    const to = leaseLeftBy(failure, run);
    if (to === undefined) continue;
    const text = `The work of ${copy} failed, and its lock stayed taken for the remaining ${span(at, to)} of its lease.`;
    return { check: 'liveness', text, contenders: [copy], from: at, to, lines: [line], counts: true };
  }
  return undefined;
};
