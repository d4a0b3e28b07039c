/**
 * Finds locks that stay taken for too long after their holder has died. A takeover is the time from
 * that death until a rival gets the lock, and it should not depend on what happened before.
 *
 * The rules compare the takeovers of one run:
 * - `growingLease`: a fresh takeover takes 3 s, but one after some work takes 9 s, and one after
 *   more work takes 27 s. Such a lock may be adding each renewal to the previous expiry.
 * - `keptAlive`: the lock is free only once a second process is killed, which kept renewing it.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { type HeldTurn, reportsItsAttempt, type Turn, wasHeld } from '../../../history/turn.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { span } from '../../../model/phrases.ts';
import type { ProofLine } from '../../../model/stored/breach.ts';
import type { Nanos } from '../../../model/time.ts';
import {
  BACKOFF,
  BUSY_DELAY,
  CLEANUP_TIME,
  leastRemaining,
  REACTION_TIME,
} from '../../../model/tolerances.ts';
import { mayConcernLock } from '../allowances.ts';
import { type Accusation, askLine, endLine, enterLine } from '../proof.ts';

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
  /** What the holder's process had done before its death. */
  readonly before: { readonly work: Nanos; readonly wait: Nanos; readonly holds: number };
}

const activityOf = (holder: HeldTurn, diedAt: Nanos, { turns }: RunState): Takeover['before'] => {
  const { process, entered } = holder;
  const startedAt =
    turns.deaths.findLast(({ contender, at }) => contender === process && at < holder.from)?.at ??
    0;
  const earlier = turns
    .ofProcess(process, startedAt + 1, holder.from)
    .filter((turn) => turn !== holder);
  const lastHold = earlier.findLastIndex((turn) => wasHeld(turn) || turn.withdrewAt !== undefined);
  return {
    work: diedAt - entered.at,
    wait: entered.at - (earlier[lastHold + 1] ?? holder).from,
    holds: earlier.filter(wasHeld).length,
  };
};

/**
 * Empty unless the holder was killed, a rival asked for its lock, and no other fault than a kill
 * came between its attempt and the end of that wait.
 */
const takeoverFrom = (holder: HeldTurn, run: RunState): Takeover[] => {
  const { key, process, died, exited } = holder;
  if (!died || exited?.how !== 'died' || !reportsItsAttempt(holder)) return [];
  const later = run.turns.all.filter((turn) => turn.key === key && turn.to > died.at);
  const heir = run.turns.held.find((turn) => turn.key === key && turn.entered.at > died.at);
  const attempts = later.filter(({ from }) => from <= (heir?.from ?? NEVER));
  const [firstAttempt] = attempts;
  const lastAttempt = heir ?? attempts.at(-1);
  if (!firstAttempt || !lastAttempt) return [];
  const end = Math.min(heir?.entered.at ?? lastAttempt.to, run.entries.end);
  const faults = run.faults.all.filter(
    ({ kind, injectAt, healedAt }) =>
      injectAt < end && (effectsOf(kind).killsContender ? injectAt : healedAt) > holder.from,
  );
  const [kill, secondKill] = faults;
  const hasOnlyKills = faults.every(({ kind }) => effectsOf(kind).killsContender);
  if (!kill?.targets.includes(process) || !hasOnlyKills) return [];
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
  const awakeAt = end - BACKOFF - pausedInTotal;
  const certainlyTakenUntil = Math.max(
    lastRefusedQuery?.at ?? 0,
    awakeAt > firstAttempt.from ? awakeAt : 0,
  );
  const diedAt = died.at;
  return [
    {
      holder,
      diedAt,
      firstAttempt,
      lastAttempt,
      minDelay: certainlyTakenUntil - diedAt,
      maxDelay: heir ? end - diedAt : NEVER,
      secondKill,
      before: activityOf(holder, diedAt, run),
    },
  ];
};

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
const controlOf = (fresh: readonly Takeover[]): Control | undefined => {
  const [fastest, ...slowerTakeovers] = fresh.toSorted(
    (one, other) => one.maxDelay - other.maxDelay,
  );
  const slowest = slowerTakeovers.at(-1);
  return fastest && slowest && slowest.maxDelay < NEVER
    ? { slowest, maxNormalDelay: 2 * slowest.maxDelay - fastest.maxDelay + CLEANUP_TIME }
    : undefined;
};

/** How a report describes the first and the second takeover of each cause. */
const CAUSES_IN_WORDS = {
  wait: ['a long wait', 'a longer wait'],
  holds: ['several holds', 'more holds'],
} as const;

type Activity = keyof Takeover['before'];

/** Less than this is what any holder does before it can be killed. */
const LEAST_ACTIVITY: Readonly<Record<Activity, number>> = {
  work: REACTION_TIME,
  wait: REACTION_TIME,
  holds: 2,
};

/**
 * The delay grows with what the holder did before its death: its work, its wait for the lock, or
 * its earlier holds. The first takeover must be slower than those of fresher holders, and a second
 * one, which has more of that cause, must be clearly slower again.
 */
const growingLease = (
  cause: Activity,
  first: Takeover,
  takeovers: readonly Takeover[],
  run: RunState,
): Accusation | undefined => {
  const activity = first.before[cause];
  if (activity < LEAST_ACTIVITY[cause]) return undefined;
  const control = controlOf(takeovers.filter(({ before }) => before[cause] <= activity / 2));
  if (!control || first.maxDelay <= control.maxNormalDelay) return undefined;
  // A holder dies at any point between two renewals, so equal leases can give unequal delays. They
  // may differ by half of the time for which a dead holder's lock can last.
  const tolerance = Math.max(BUSY_DELAY, leastRemaining(run.lock.orphanLifetime));
  const second = takeovers.find(
    ({ before, minDelay }) => before[cause] > activity && minDelay > first.maxDelay + tolerance,
  );
  if (!second) return undefined;
  const { slowest } = control;
  const circumstanceOf = (takeover: Takeover): string =>
    cause === 'work'
      ? `after ${span(takeover.holder.entered.at, takeover.diedAt)} of work`
      : `after ${CAUSES_IN_WORDS[cause][takeover === first ? 0 : 1]}`;
  return {
    name: 'residue:growing-lease',
    contenders: [first.holder.asker],
    key: first.holder.key,
    text: `A fresh holder's lock was free ${span(0, slowest.maxDelay)} after its death. That took ${span(0, first.maxDelay)} ${circumstanceOf(first)}, and over ${span(0, second.minDelay)} ${circumstanceOf(second)}.`,
    proof: [
      ...proofLinesOf(first, circumstanceOf(first)),
      ...proofLinesOf(slowest, 'just after it entered'),
      ...proofLinesOf(second, circumstanceOf(second)),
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
  { slowest, maxNormalDelay }: Control,
  { turns, faults }: RunState,
): Accusation | undefined => {
  const { holder, diedAt, minDelay, maxDelay, secondKill } = takeover;
  const culprit = secondKill?.targets[0];
  if (!secondKill || culprit === undefined) return undefined;
  const ownTurns = turns.ofProcess(culprit, diedAt, secondKill.injectAt);
  const usesOtherName = ownTurns.length > 0;
  const wasHitEarlier = faults.disturbing(culprit, 'servers', 0, holder.from).length > 0;
  const isSuspect = usesOtherName ? ownTurns.every(({ key }) => key !== holder.key) : wasHitEarlier;
  if (!isSuspect) return undefined;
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
  const takeovers = run.turns.held.flatMap((holder) => takeoverFrom(holder, run));
  const unaided = takeovers.filter(({ secondKill }) => !secondKill);
  for (const cause of ['work', 'wait', 'holds'] as const) {
    for (const takeover of unaided) yield growingLease(cause, takeover, unaided, run);
  }
  const control = controlOf(unaided);
  for (const takeover of takeovers) yield control && keptAlive(takeover, control, run);
}
