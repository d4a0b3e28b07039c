/**
 * Measures how long a lock went without a grant: at any time, after the healing of each fault, and
 * after a replica was promoted to primary. The liveness check reports these figures, and the user's
 * thresholds can limit them. This file judges nothing itself.
 */
import { type Grant, grantingNodes } from '../../../history/grant.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { reportsItsAttempt, type Turn } from '../../../history/turn.ts';
import { hasDiedBetween, successOf, type Wait, waitsIn } from '../../../history/waits.ts';
import { duration } from '../../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';

/** A contender no longer waits once the test holds it back, or it stops or dies. */
const reportedWaitsIn = (run: RunState): Wait[] => {
  const isBreak = (last: Turn, next: Turn): boolean =>
    last.withdrewAt !== undefined || hasDiedBetween(last, next, run);
  return waitsIn(run, isBreak).filter(({ lastTurn }) => reportsItsAttempt(lastTurn));
};

/** After its last refusal, a contender still wants the lock until it withdraws or dies. */
const wantedUntil = (turn: Turn, { turns }: RunState): Nanos =>
  successOf(turn) ??
  Math.min(turn.withdrewAt ?? NEVER, turns.firstDeathAfter(turn.process, turn.from)?.at ?? NEVER);

/** Since when the present waiters have waited without any grant, as of the last line. */
export const waitingSince = (run: RunState): Nanos | undefined => {
  const first = reportedWaitsIn(run).find(({ lastTurn }) => wantedUntil(lastTurn, run) === NEVER);
  return first && Math.max(first.from, run.grants.all.at(-1)?.okAt ?? 0);
};

/** The longest time in which some contender wanted the lock, and none was granted it. */
const longestWithoutGrant = (run: RunState): Nanos => {
  const steps = reportedWaitsIn(run).flatMap(({ from, to, lastTurn }) => [
    { at: from, kind: 'asks' },
    { at: to, kind: lastTurn.grant ? 'granted' : 'failed' },
    { at: wantedUntil(lastTurn, run), kind: 'leaves' },
  ]);
  let longest = 0;
  let waiters = 0;
  let since = 0;
  for (const { at, kind } of steps.sort((one, other) => one.at - other.at)) {
    const isOutcome = kind === 'granted' || kind === 'failed';
    if (isOutcome && waiters > 0) longest = Math.max(longest, at - since);
    if (waiters === 0 || kind === 'granted') since = at;
    if (!isOutcome) waiters += kind === 'asks' ? 1 : -1;
  }
  return longest;
};

/**
 * The longest time after the first fault in which some contender wanted the lock, and nobody had it.
 * Undefined without a fault, or if the history does not record who wants the lock.
 */
const longestWithoutHolder = (run: RunState): Nanos | undefined => {
  const [fault] = run.faults.all;
  const waits = reportedWaitsIn(run);
  if (!fault || waits.length === 0) return undefined;
  const steps = [
    ...waits.flatMap(({ from, to, lastTurn }) => [
      { at: from, waiters: 1, holders: 0 },
      { at: Math.min(wantedUntil(lastTurn, run), to), waiters: -1, holders: 0 },
    ]),
    ...run.holds.all.flatMap(({ grant, enterAt, certainAt }) => [
      { at: grant?.okAt ?? enterAt, waiters: 0, holders: 1 },
      { at: certainAt, waiters: 0, holders: -1 },
    ]),
  ];
  let longest = 0;
  let waiters = 0;
  let holders = 0;
  let since = fault.injectAt;
  for (const step of steps.sort((one, other) => one.at - other.at)) {
    if (waiters > 0 && holders === 0) longest = Math.max(longest, step.at - since);
    else since = Math.max(since, step.at);
    waiters += step.waiters;
    holders += step.holders;
  }
  return longest;
};

/** Undefined if there was no promotion, or no grant of the new primary followed it. */
const timeAfterPromotion = ({ servers, grants }: RunState): Nanos | undefined => {
  const { promotion, isReplicatedQuorum } = servers;
  if (!promotion) return undefined;
  // If the new primary granted a lock before this line, the promotion was noticed late, so the wait
  // after it cannot be measured. In a consensus cluster such as etcd, every node grants.
  const last = grants.all.findLast(({ okLine }) => okLine < promotion.line);
  if (last && !isReplicatedQuorum && grantingNodes(last).includes(promotion.node)) return undefined;
  // The old primary may go on granting, so only a grant of the new one ends the wait. Any grant
  // counts if the lock does not report which servers answered.
  const isOfPromoted = ({ answers }: Grant): boolean =>
    isReplicatedQuorum ||
    answers.length === 0 ||
    answers.some(({ node }) => node === promotion.node);
  const first = grants.all.find((grant) => grant.okLine > promotion.line && isOfPromoted(grant));
  return first && first.okAt - promotion.at;
};

const headlineOf = (
  figures: readonly (readonly [what: string, length: Nanos | undefined])[],
  { grants, holds }: RunState,
): CheckResult['measured'] => {
  const [what, length] = figures.find((figure) => figure[1] !== undefined) ?? [];
  if (grants.all.length === 0 || what === undefined) {
    return { what: 'grants', value: holds.all.length > 0 ? 'not recorded' : 'none' };
  }
  return { what, value: duration(nanosToMillis(length ?? 0)) };
};

/** `measured` is the headline figure, `values` has all figures, and `by` has one for each step. */
export const grantTimesIn = (run: RunState) => {
  const { all, acquires } = run.grants;
  const healings = run.faults.all
    .filter(({ healedAt }) => healedAt < NEVER)
    .sort((one, other) => one.healedLine - other.healedLine)
    .map(({ step, healedAt: since }) => {
      const first = all.find(({ okAt }) => okAt > since);
      return { step, since, took: first && first.okAt - since };
    });
  // If no grant followed a healing, its recovery is measured until the last failed attempt.
  const failedAt = acquires.findLast(({ outcome }) => outcome.type !== 'ok')?.outcome.at ?? 0;
  const recoveries = healings.flatMap(
    ({ since, took }) => took ?? (failedAt > since ? failedAt - since : []),
  );
  const longestWait = longestWithoutGrant(run);
  const afterPromotion = timeAfterPromotion(run);
  const afterHealing = healings.at(-1)?.took;
  // Without recorded answers, the grant may be the old primary's.
  const nextGrant = all.at(-1)?.answers.length ? 'its first' : 'the next';
  return {
    measured: headlineOf(
      [
        [`from promotion to ${nextGrant} grant`, afterPromotion],
        ['first grant after the last fault', afterHealing],
        ['longest stretch without a grant', longestWait],
      ],
      run,
    ),
    values: {
      longestWithoutGrantMillis: inMillis(longestWait),
      longestWithoutHolderMillis: inMillis(longestWithoutHolder(run)),
      leaseMillis: inMillis(run.lock.lease),
      longestRecoveryMillis: recoveries.length > 0 ? inMillis(Math.max(...recoveries)) : null,
      firstGrantAfterPromotionMillis: inMillis(afterPromotion),
      firstGrantAfterHealingMillis: inMillis(afterHealing),
    },
    by: Object.fromEntries(
      healings.map(({ step, took }) => [step, { firstGrantAfterHealingMillis: inMillis(took) }]),
    ),
  };
};

const inMillis = (length: Nanos | undefined): number | null =>
  length === undefined ? null : Math.round(nanosToMillis(length));
