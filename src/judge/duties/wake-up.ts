/**
 * Wake up: a waiter that runs and is connected gets a lock that is free. Backoff, lock delays and
 * fair queues are no breach.
 */

import type { Entry } from '../../history/entries.ts';
import { grantedEntriesOf } from '../../history/held-key.ts';
import { awaitsHandshake } from '../../history/ignored-handshake.ts';
import type { RunState } from '../../history/run-state.ts';
import type { TimeSpan } from '../../history/time-span.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import { deadlockIn } from './deadlock.ts';
import {
  type Accusation,
  askLine,
  changeLine,
  enterLine,
  errorInWords,
  exchangeLine,
} from './proof.ts';
import type { Stall } from './stalls.ts';

/** Any waiter may take so many times as long as its slowest handover without a fault. */
const SLOWDOWN = 3;

/** The lock was the waiter's to take from `from` to the end of the stall. */
interface Opening {
  readonly from: Nanos;
  /** The entry that was in its way last. */
  readonly last: Entry | undefined;
  /** Its own place in a queue. */
  readonly place: Entry | undefined;
}

const openingOf = (
  { from: stalledAt, to, turns: [{ key, process }] }: Stall,
  run: RunState,
): Opening | undefined => {
  const from = Math.max(
    stalledAt,
    Math.max(...run.entries.stores.map((store) => run.entries.watchedSince(store, to))),
  );
  if (from >= to) return undefined;
  // The grant that ends the stall is in nobody's way.
  const isOfOtherPermit = (entry: Entry): boolean =>
    run.contract.permits !== undefined &&
    run.turns
      .ofOwner(entry, entry.created.earliestAt)
      .some(
        ({ entered, exited }) =>
          entered && entered.at <= from && (exited?.at ?? NEVER) >= to - RECORDING_LAG,
      );
  // The release may have come during a brief fault, at whose end the stall begins.
  const since = from - REACTION_TIME - RECORDING_LAG;
  const entries = run.entries
    .ofKey(key, since, to - RECORDING_LAG)
    .filter((entry) => !isOfOtherPermit(entry));
  // Permits are not always granted in the order of a queue.
  if (
    run.contract.permits &&
    entries.some((entry) => entry.owner !== process && entry.to >= to - RECORDING_LAG)
  ) {
    return undefined;
  }
  const [first] = entries.filter((entry) => entry.to >= to - RECORDING_LAG);
  if (first && !(first.created.queued && first.owner === process)) return undefined;
  // An owner that has queued again waits behind its own abandoned entry.
  if (
    first &&
    entries.some(
      (entry) =>
        entry.owner === process && entry.from > first.from && entry.to >= to - RECORDING_LAG,
    )
  ) {
    return undefined;
  }
  const last = entries
    .filter((entry) => entry.from < (first?.from ?? to) && entry !== first)
    .toSorted((one, other) => other.to - one.to)[0];
  return { from: Math.max(from, last?.to ?? from, first?.from ?? from), last, place: first };
};

/** How long waiters took to enter after a release, where no fault met them. */
const handoversIn = (run: RunState): Nanos[] =>
  run.turns.held.flatMap(({ key, process, from, entered, asked }) => {
    const released = run.entries
      .ofKey(key, from, entered.at)
      .findLast(({ owner, to }) => owner !== process && to <= entered.at);
    const isCalm =
      asked &&
      released?.ended?.what === 'deleted' &&
      run.faults.disturbing(process, 'servers', from, entered.at).length === 0;
    return isCalm ? [entered.at - released.to] : [];
  });

const boundOf = (
  stall: Stall,
  { last }: Opening,
  handovers: readonly Nanos[],
  run: RunState,
): Nanos => {
  const { process, from } = stall.turns[0];
  const slowest = handovers.reduce((most, time) => Math.max(most, time), 0);
  // Its notification cannot have been lost on the way, or have gone to another waiter. After an
  // error, it may back off.
  const wasNotified =
    last?.ended?.what === 'deleted' &&
    last.ended.by !== undefined &&
    last.owner !== process &&
    run.traffic.sentBy(process, from, stall.to).some(({ listens }) => listens) &&
    run.traffic.disconnectsOf(process, from, stall.to).length === 0 &&
    !run.traffic
      .lockRequestsOf(process, from, stall.to)
      .some(({ reply }) => reply?.error && reply.at > last.to) &&
    run.turns.all.every(
      (turn) =>
        turn.process === process || turn.from > last.to || (turn.entered?.at ?? turn.to) < last.to,
    );
  return Math.max(
    SLOWDOWN * slowest,
    wasNotified && handovers.length > 0 ? BUSY_DELAY : run.lock.longestWait,
  );
};

/**
 * `bound`: how long other errors may last. A server or a queue may need that time, but only the
 * client can load a forgotten script.
 */
const neverGranted = (
  { to, turns }: Stall,
  { from }: Opening,
  bound: Nanos,
  run: RunState,
): Accusation | undefined => {
  const [{ asker, process, key }] = turns;
  const sent = run.traffic.lockRequestsOf(process, from, to);
  const errors = sent.filter(({ reply }) => reply?.error && reply.errorKind !== 'unready');
  const last = errors.at(-1);
  // The asker has recovered from an error if the same request has worked since.
  const workedAt = new Map(
    sent.flatMap(({ shape, at, reply }) =>
      reply && !reply.error && at < (last?.at ?? 0) ? [[shape, at]] : [],
    ),
  );
  const first = errors.find(({ shape, at }) => at > (workedAt.get(shape) ?? 0));
  if (!first || !last || last.at - first.at < (to - from) / 2) return undefined;
  const error = errorInWords(last);
  const lacksScript = last.reply?.errorKind === 'unknown-script';
  if (to - from < (lacksScript ? 2 * BUSY_DELAY + run.pauses.withTap(process, from, to) : bound)) {
    return undefined;
  }
  return {
    name: 'liveness:never-granted',
    contenders: [asker],
    key,
    text: `The lock was free for ${span(from, to)} without a fault, and ${asker} kept getting the error ${error}.`,
    advice: lacksScript
      ? 'Load the script again when Redis answers NOSCRIPT. A restart or a failover empties its cache of scripts.'
      : undefined,
    proof: [exchangeLine(first), exchangeLine(last, 'and the lock is free')],
    faultsSince: 0,
  };
};

/**
 * A fair lock on Redis keeps its queue in other keys, where the place of a waiter that is gone may
 * last.
 */
const mayBeQueued = (
  { turns: [{ process }] }: Stall,
  { from, place }: Opening,
  sent: readonly Exchange[],
  run: RunState,
): boolean =>
  !place &&
  (sent.some(
    ({ listens, reply, changes }) => !listens && reply && !reply.error && changes.length === 0,
  ) ||
    run.turns.all.some(
      (turn) => turn.process !== process && turn.died && !turn.entered && turn.to < from,
    ));

/** A client that backs off may stay away for about as long as it was cut off. */
const neverReconnects = (
  turn: Turn,
  { from, to }: TimeSpan,
  bound: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key } = turn;
  const faults = run.faults.disturbing(process, 'servers', turn.from, to);
  const outage = faults.reduce((sum, { injectAt, healedAt }) => sum + healedAt - injectAt, 0);
  if (faults.some(({ kind }) => !effectsOf(kind).atRequest) || to - from < bound + outage) {
    return undefined;
  }
  const last = run.traffic.sentBy(process, turn.from, to).at(-1);
  return {
    name: 'liveness:no-reconnect',
    contenders: [asker],
    key,
    text: `${asker} lost a connection while it asked for the lock. It neither failed nor sent a request, while the lock was free for ${span(from, to)}.`,
    proof: [
      ...askLine(turn),
      ...(last ? [exchangeLine(last, `and nothing follows for ${span(last.at, to)}`)] : []),
    ],
  };
};

/** Each of these names a cause, so each needs its evidence. */
const adviceOnSleep = (
  seen: Readonly<Record<'isSilentSinceCut' | 'hasUndone' | 'listens', boolean>>,
): string | undefined => {
  if (seen.isSilentSinceCut) {
    return 'After a connection was lost, set the watch again and read the lock again.';
  }
  if (seen.hasUndone) {
    return 'After you undo an attempt, try again by yourself. The lock is free, so no release will wake you.';
  }
  if (seen.listens) {
    return 'Begin to listen first, then try the lock once more, and only then sleep. Limit the sleep, so that a missed signal costs little.';
  }
  return undefined;
};

/** `bound`: how long it may sleep beside a free lock. */
const lostWakeUp = (
  stall: Stall,
  opening: Opening,
  bound: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { to, turns } = stall;
  const { from, last, place } = opening;
  const turn = turns.findLast((one) => one.from <= from + RECORDING_LAG) ?? turns[0];
  const { asker, process, key } = turn;
  const cutOffAt = run.traffic.disconnectsOf(process, turn.from, to - RECORDING_LAG).at(-1);
  const connectedAt =
    cutOffAt === undefined
      ? from
      : run.traffic.sentBy(process, cutOffAt, to).find(({ reply }) => reply)?.at;
  const asleepSince = Math.max(from, connectedAt ?? from);
  const sent = run.traffic.lockRequestsOf(process, asleepSince, to - RECORDING_LAG);
  const isAsleep =
    (turn.entered?.at ?? turn.to) >= to &&
    sent.every(({ at }) => at < asleepSince + BUSY_DELAY / 2);
  // An application may have given up, unless it is still in the queue.
  if (
    !isAsleep ||
    (turn.isInferred && !place) ||
    to - asleepSince < bound ||
    mayBeQueued(stall, opening, sent, run)
  ) {
    return undefined;
  }
  if (connectedAt === undefined) return neverReconnects(turn, { from, to }, bound, run);
  const before = run.traffic.lockRequestsOf(process, turn.from, to - RECORDING_LAG).slice(-2);
  // The lock may have become free while a fault was still on.
  const freed = (
    last ?? run.entries.ofKey(key, turn.from, from).findLast(({ owner }) => owner !== process)
  )?.ended;
  const undoing = before.find(
    ({ changes }) => !place && changes.some(({ what }) => what === 'deleted'),
  );
  return {
    name: 'liveness:lost-wake-up',
    contenders: [asker],
    key,
    text: `${place ? `${asker} was first in the queue` : 'The lock was free'} for ${span(from, to)} without a fault, and ${place ? '' : `${asker} `}did not take the lock.`,
    advice: adviceOnSleep({
      isSilentSinceCut:
        cutOffAt !== undefined &&
        run.traffic.lockRequestsOf(process, cutOffAt, to - RECORDING_LAG).length === 0,
      hasUndone: undoing !== undefined,
      listens:
        cutOffAt === undefined &&
        run.traffic.sentBy(process, turn.from, to).some(({ listens }) => listens),
    }),
    proof: [
      ...askLine(turn),
      ...before.map((exchange) =>
        exchangeLine(exchange, exchange === undoing ? 'and its own key is gone' : undefined),
      ),
      ...(freed ? [changeLine(freed, 'the lock is free')] : []),
      ...enterLine(turn),
    ],
  };
};

/**
 * Only then does a shared key show that it has room. A semaphore may also keep a count, or a list
 * of its free permits.
 */
const hasEntryForEachHolder = (run: RunState): boolean =>
  run.holds.all.every((hold) => grantedEntriesOf(hold, run).some(({ created }) => !created.adds));

export function* wakeUp(
  run: RunState,
  stalls: readonly Stall[],
): Generator<Accusation | undefined> {
  if (stalls.length === 0 || run.contract.oncePer) return;
  const deadlocks = stalls.flatMap((stall) => deadlockIn(stall, run) ?? []);
  yield* deadlocks;
  if (deadlocks.length > 0 || !(hasOneHolder(run.contract) || hasEntryForEachHolder(run))) return;
  const handovers = handoversIn(run);
  for (const stall of stalls) {
    const opening = openingOf(stall, run);
    if (!opening) continue;
    const [{ process }] = stall.turns;
    if (awaitsHandshake(process, opening.from, stall.to, run)) continue;
    const bound =
      boundOf(stall, opening, handovers, run) + run.pauses.withTap(process, opening.from, stall.to);
    yield neverGranted(stall, opening, bound, run) ?? lostWakeUp(stall, opening, bound, run);
  }
}
