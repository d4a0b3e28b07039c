/**
 * Finds locks that stay taken for too long after their holder has died. A takeover is the time from
 * that death until a rival gets the lock, and it should not depend on what happened before.
 *
 * The test kills holders in several rounds. As a control, it kills "fresh" holders right after they
 * have entered. This file compares the other rounds with those:
 * - `growingLease`: a fresh takeover takes 3 s, but one after some work takes 9 s, and one after
 *   more work takes 27 s. Such a lock may be adding each renewal to the previous expiry.
 * - `keptAlive`: the lock is free only once a second process is killed, which kept renewing it.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Round } from '../../../history/rounds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { type HeldTurn, type Turn, wasHeld } from '../../../history/turns.ts';
import type { ProofLine } from '../../../model/duty.ts';
import { span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import {
  BACKOFF,
  BUSY_DELAY,
  CLEANUP_TIME,
  leastRemaining,
  REACTION_TIME,
} from '../../../model/tolerances.ts';
import type { RoundKind } from '../../../model/trial.ts';
import { type Accusation, askLine, endLine, enterLine } from '../proof.ts';
import { mayConcernLock } from './calm-holds.ts';

interface Takeover {
  readonly holder: HeldTurn;
  readonly diedAt: Nanos;
  /** The rival's first attempt at the lock. */
  readonly firstAttempt: Turn;
  /** The attempt with which the rival entered, or else its last one. */
  readonly lastAttempt: Turn;
  /** For how long after the death the lock was certainly still taken. */
  readonly minDelay: Nanos;
  /**
   * The time from the death until the rival entered, or `NEVER` if it did not. The lock may have
   * been free earlier, while the rival slept between two attempts.
   */
  readonly maxDelay: Nanos;
  /** The kill of a further contender during the wait. */
  readonly secondKill: FaultSpan | undefined;
}

/** The takeover of this round. Empty if no holder was killed, or if nobody asked for its lock. */
const takeoverIn = ({ from, to }: Round, run: RunState): Takeover[] => {
  const [kill, secondKill] = run.faults.all.filter(
    ({ injectAt }) => injectAt >= from && injectAt < to,
  );
  const holder = run.turns.held.find(
    ({ process, died }) =>
      died && died.at >= from && died.at < to && kill?.targets.includes(process),
  );
  const attempts = run.turns.all.filter(
    (turn) => turn.from > from && turn.from < to && turn.key === holder?.key,
  );
  const firstAttempt = attempts[0];
  const lastAttempt = attempts.find(wasHeld) ?? attempts.at(-1);
  if (!holder?.died || !firstAttempt || !lastAttempt) return [];
  // The wait ended when the rival entered, or else with the round.
  const end = Math.min(lastAttempt.entered?.at ?? NEVER, to);
  // The lock became free at some unknown time before `end`. Two facts show until when it was still
  // taken. Both allow for the time in which the rival's process, or the proxy, was paused.
  const pausedAtEnd = run.pauses.timePausedWithProxy(firstAttempt.process, end - BUSY_DELAY, end);
  const pausedInTotal = run.pauses.timePausedWithProxy(
    firstAttempt.process,
    firstAttempt.from,
    end,
  );
  // First, a query that was sent well before the rival entered must have been refused.
  const lastRefusedQuery = run.traffic
    .sentBy(firstAttempt.process, firstAttempt.from, end - REACTION_TIME - pausedAtEnd)
    .findLast(mayConcernLock);
  // Second, a rival sleeps for at most `BACKOFF` between attempts, so the lock was not free for
  // longer.
  const certainlyTakenUntil = Math.max(lastRefusedQuery?.at ?? 0, end - BACKOFF - pausedInTotal);
  const diedAt = holder.died.at;
  return [
    {
      holder,
      diedAt,
      firstAttempt,
      lastAttempt,
      minDelay: certainlyTakenUntil - diedAt,
      maxDelay: end < to ? end - diedAt : NEVER,
      secondKill,
    },
  ];
};

const takeoversOf = (kind: RoundKind, run: RunState): Takeover[] =>
  run.rounds.of(kind).flatMap((round) => takeoverIn(round, run));

const proofLinesOf = (
  { holder, firstAttempt, lastAttempt, minDelay, maxDelay }: Takeover,
  remark: string,
): ProofLine[] => [
  ...endLine(holder).map((line) => ({ ...line, outcome: remark })),
  ...(maxDelay < NEVER
    ? enterLine(lastAttempt).map((line) => ({
        ...line,
        outcome: `${span(0, maxDelay)} after that death`,
      }))
    : askLine(firstAttempt).map((line) => ({
        ...line,
        outcome: `is still out ${span(0, minDelay)} after that death`,
      }))),
];

/** What the takeovers from fresh holders show about the normal delay. */
interface Control {
  readonly slowest: Takeover;
  /**
   * The slowest fresh takeover, plus the spread of the fresh ones, plus a margin. After takeovers
   * of 3 s and 4 s, that is 4 s + 1 s + 0.5 s.
   */
  readonly maxNormalDelay: Nanos;
}

/** Undefined unless there were at least two fresh takeovers, and all of them succeeded. */
const controlOf = (run: RunState): Control | undefined => {
  const [fastest, ...slowerTakeovers] = takeoversOf('fresh-takeover', run).toSorted(
    (one, other) => one.maxDelay - other.maxDelay,
  );
  const slowest = slowerTakeovers.at(-1);
  return fastest && slowest && slowest.maxDelay < NEVER
    ? { slowest, maxNormalDelay: 2 * slowest.maxDelay - fastest.maxDelay + CLEANUP_TIME }
    : undefined;
};

/** How a report describes the first and the second round of each cause. */
const CAUSES_IN_WORDS = {
  wait: ['a long wait', 'a longer wait'],
  holds: ['several holds', 'more holds'],
} as const;

/**
 * The delay grows with what the holder did before its death: its work, its wait for the lock, or
 * its earlier holds. The first round must be slower than normal, and the second round, which has
 * more of that cause, must be clearly slower again.
 */
const growingLease = (
  cause: 'work' | keyof typeof CAUSES_IN_WORDS,
  { slowest, maxNormalDelay }: Control,
  run: RunState,
): Accusation | undefined => {
  const [firstRound, secondRound] = takeoversOf(`takeover-after-${cause}`, run);
  // A holder dies at any point between two renewals, so equal leases can give unequal delays. They
  // may differ by half of the time for which a dead holder's lock can last.
  const tolerance = Math.max(BUSY_DELAY, leastRemaining(run.lock.orphanLifetime));
  if (!firstRound || !secondRound) return undefined;
  if (firstRound.maxDelay <= maxNormalDelay) return undefined;
  if (secondRound.minDelay <= firstRound.maxDelay + tolerance) return undefined;
  const circumstanceOf = (takeover: Takeover): string =>
    cause === 'work'
      ? `after ${span(takeover.holder.entered.at, takeover.diedAt)} of work`
      : `after ${CAUSES_IN_WORDS[cause][takeover === firstRound ? 0 : 1]}`;
  return {
    name: 'residue:growing-lease',
    contenders: [firstRound.holder.asker],
    key: firstRound.holder.key,
    text: `A fresh holder's lock was free ${span(0, slowest.maxDelay)} after its death. That took ${span(0, firstRound.maxDelay)} ${circumstanceOf(firstRound)}, and over ${span(0, secondRound.minDelay)} ${circumstanceOf(secondRound)}.`,
    proof: [
      ...proofLinesOf(firstRound, circumstanceOf(firstRound)),
      ...proofLinesOf(slowest, 'just after it entered'),
      ...proofLinesOf(secondRound, circumstanceOf(secondRound)),
    ],
    // `findingOf` would add the kills to the proof, which already shows the deaths.
    faultsSince: NEVER,
  };
};

/**
 * The lock of a dead holder stayed taken for as long as another process (the culprit) lived, and
 * became free soon after that process was killed too. The culprit either held a lock of another
 * name (`usesOtherName`), or was idle after a fault had hit its own, earlier hold.
 */
const keptAlive = (
  takeover: Takeover,
  { usesOtherName }: { readonly usesOtherName: boolean },
  { slowest, maxNormalDelay }: Control,
): Accusation | undefined => {
  const { holder, diedAt, minDelay, maxDelay, secondKill } = takeover;
  const culprit = secondKill?.targets[0];
  if (!secondKill || culprit === undefined) return undefined;
  const culpritLivedFor = secondKill.injectAt - diedAt;
  const stayedTakenTooLong = Math.min(minDelay, culpritLivedFor) > maxNormalDelay + BUSY_DELAY;
  const endedWithCulprit =
    maxDelay >= culpritLivedFor && maxDelay <= culpritLivedFor + maxNormalDelay + BACKOFF;
  if (!stayedTakenTooLong || !endedWithCulprit) return undefined;
  const culpritState = usesOtherName
    ? 'held a lock of another name'
    : 'was idle after a fault in an earlier hold';
  return {
    name: usesOtherName ? 'release:other-name' : 'residue:kept-alive',
    contenders: [culprit, holder.asker],
    key: holder.key,
    text: `The lock of the dead ${holder.asker} stayed taken for ${span(0, culpritLivedFor)}, while ${culprit} ${culpritState}. It ended once ${culprit} was killed too. A usual takeover takes ${span(0, slowest.maxDelay)}.`,
    proof: [
      ...proofLinesOf(takeover, `while ${culprit} ${culpritState}`),
      ...proofLinesOf(slowest, `after ${culprit} was restarted`),
    ],
    // The report adds the latest faults that hit the culprit, however early they came.
    faultsSince: 0,
  };
};

export function* takeOverInTime(run: RunState): Generator<Accusation | undefined> {
  const control = controlOf(run);
  if (!control) return;
  yield growingLease('work', control, run) ??
    growingLease('wait', control, run) ??
    growingLease('holds', control, run);
  for (const takeover of takeoversOf('takeover-after-fault', run)) {
    yield keptAlive(takeover, { usesOtherName: false }, control);
  }
  for (const takeover of takeoversOf('takeover-beside-name', run)) {
    yield keptAlive(takeover, { usesOtherName: true }, control);
  }
}
