/**
 * Decides whether a follow-up has done work again. What a retry and a new request usually do tells
 * an idempotency key from a throttle or a cache:
 *
 *     a usual retry is kept from the write, and a new request makes it    an idempotency key
 *     both are kept from it, and succeed or get 429                       a throttle, or a cache
 *     both are kept from it, and are refused                              a used voucher
 */

import { without } from '../../../model/without.ts';
import { textOfChange } from '../facts/row-changes.ts';
import type { Result } from '../serial/comparison.ts';
import { isAnsweredAsDuplicate } from '../serial/duplicate-replies.ts';
import type { ObservedCall } from '../serial/observation.ts';
import {
  type Effect,
  effectsBeyond,
  effectsOf,
  effectsOfNewRequest,
  findLike,
  hasNewRequest,
  lastCallOf,
  mayWriteTo,
  type Transition,
} from './effects.ts';
import type { Doubt, FollowUpEvidence, Surplus } from './surplus.ts';

const NOTHING: Result = { calls: [], changes: [], relations: [] };

const countOf = (shape: string, call: ObservedCall | undefined): number =>
  call?.writes.filter((write) => write.shape === shape).length ?? 0;

const isAccepted = (transition: Transition): boolean =>
  lastCallOf(transition).outcome === 'accepted';

/** The effects of the writes that both calls have made, although a usual follow-up does not. */
const repeatsIn = (evidence: FollowUpEvidence): Effect[] => {
  const { after, usual, followUp, isKept, forgottenShapes } = evidence;
  const call = lastCallOf(evidence);
  const writes = call.writes.filter(
    ({ shape }) =>
      !forgottenShapes.includes(shape) &&
      countOf(shape, after.calls[0]) > 0 &&
      usual[followUp].every((sample) => countOf(shape, lastCallOf(sample)) < countOf(shape, call)),
  );
  return effectsBeyond(evidence, usual[followUp]).filter(
    ({ table }) => isKept(table) && writes.some((write) => mayWriteTo(write, table)),
  );
};

/**
 * Whether the follow-up has added these rows as if it were a new request, although it has left out
 * an earlier write, such as that of a customer who exists by now.
 */
const hasGoneOnTo = (
  { table }: Effect,
  skipped: readonly Effect[],
  evidence: FollowUpEvidence,
): boolean => {
  const { before, after, usual } = evidence;
  const writes = usual.alone[0]?.calls[0]?.writes ?? [];
  const positionOf = (name: string): number => writes.findIndex((write) => mayWriteTo(write, name));
  const usualRows = [...usual.alone, ...usual.new.map((sample) => sample.after)]
    .flatMap(({ changes }) => changes)
    .map(textOfChange);
  return (
    skipped.every((effect) => positionOf(effect.table) < positionOf(table)) &&
    !isAnsweredAsDuplicate(after, usual.alone) &&
    without(after.changes, before.changes, textOfChange).every(
      (row) => row.table !== table || usualRows.includes(textOfChange(row)),
    )
  );
};

const surplusOf = (effects: readonly Effect[], doubt: Doubt | undefined): Surplus => ({
  kind: 'repeated',
  tables: [...new Set(effects.map(({ table }) => table))],
  doubt,
});

/**
 * A unique index may stop a retry that Redis has let through. What it has added by then may only
 * record the attempt, but a balance that it has changed again is wrong all the same.
 * @param wholeWork the effects from which a usual follow-up is kept
 */
const unlessStopped = (
  repeats: readonly Effect[],
  wholeWork: readonly Effect[],
  evidence: FollowUpEvidence,
  doubt?: Doubt,
): Surplus => {
  const made = effectsBeyond(evidence, evidence.usual[evidence.followUp]);
  const skipped = wholeWork.filter(
    (effect) => evidence.isKept(effect.table) && !findLike(made, effect),
  );
  const work = repeats.filter(
    (effect) =>
      skipped.length === 0 || effect.kind === 'updated' || hasGoneOnTo(effect, skipped, evidence),
  );
  return work.length > 0 ? surplusOf(work, doubt) : surplusOf(repeats, 'stopped');
};

/** For a request whose new requests succeed, and so show what its work is. */
const besideNewRequest = (repeats: readonly Effect[], evidence: FollowUpEvidence): Surplus => {
  const wholeWork = evidence.followUp === 'retry' ? effectsOfNewRequest(evidence.usual) : [];
  const work = repeats.filter((effect) => findLike(wholeWork, effect));
  return work.length > 0
    ? unlessStopped(work, wholeWork, evidence)
    : surplusOf(repeats, 'throttle');
};

/** Without `{job}`, the same bytes may still be a further order, as a second quote is. */
const actsAsNewRequest = (sample: Transition, { usual, isKept }: FollowUpEvidence): boolean =>
  effectsOf(sample).some(({ table }) => isKept(table)) &&
  !isAnsweredAsDuplicate(sample.after, usual.alone);

/** For a request that works only once, so that only the first one shows what its work is. */
const besideFirstRequest = (
  repeats: readonly Effect[],
  evidence: FollowUpEvidence,
  doubt: Doubt | undefined,
): Surplus => {
  const { usual, followUp } = evidence;
  const wholeWork = usual.alone
    .slice(0, 1)
    .flatMap((after) => effectsBeyond({ before: NOTHING, after }, usual[followUp]))
    .filter(({ kind }) => kind === 'added');
  // A follow-up that is refused was stopped, even if no table shows where.
  const isRefused = lastCallOf(evidence).outcome === 'refused';
  const work = repeats.filter(({ kind }) => !isRefused || kind === 'updated');
  return work.length > 0
    ? unlessStopped(work, wholeWork, evidence, doubt)
    : surplusOf(repeats, 'stopped');
};

export const repeatedWorkIn = (evidence: FollowUpEvidence): Surplus | undefined => {
  const { usual, followUp, identity } = evidence;
  const samples = usual[followUp];
  const repeats = repeatsIn(evidence);
  if (repeats.length === 0) return undefined;

  const hasNew = hasNewRequest(usual, identity);
  if (hasNew && usual.new.every(isAccepted)) return besideNewRequest(repeats, evidence);
  const replies = samples.map(lastCallOf);
  const isThrottled = replies.some(({ inShort }) => inShort === '429');
  if (isThrottled || (!hasNew && samples.some((sample) => actsAsNewRequest(sample, evidence)))) {
    return surplusOf(repeats, 'throttle');
  }
  const isUsuallyRefused = hasNew || replies.every(({ outcome }) => outcome === 'refused');
  return besideFirstRequest(repeats, evidence, isUsuallyRefused ? undefined : 'no-new-request');
};
