/**
 * Checks the duty "wake up": a waiter that is running and connected must get a lock that is free.
 * In each stall, the rules look for a deadlock, an endless error, a missing reconnect, or a missed
 * notification. Backoff, lock delays and fair queues are legitimate reasons to wait.
 */

import type { Entry } from '../../history/entries.ts';
import { grantedEntriesOf } from '../../history/held-key.ts';
import { awaitsHandshake } from '../../history/ignored-handshake.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import type { Wait } from '../../history/waits.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import { blockedThread } from './blocked-thread.ts';
import { deadlockIn } from './deadlock.ts';
import {
  type Accusation,
  askLine,
  changeLine,
  enterLine,
  errorInWords,
  exchangeLine,
} from './proof.ts';

/** A waiter may take this many times as long as the slowest handover that met no fault. */
const ALLOWED_SLOWDOWN = 3;

/**
 * The part of a stall in which the waiter could have taken the lock: from `from` to the stall's
 * end.
 */
interface Opening {
  readonly from: Nanos;
  /** The last entry that kept the waiter out. */
  readonly lastBlocker: Entry | undefined;
  /** The waiter's own place, if the lock has a queue. */
  readonly place: Entry | undefined;
}

/** Undefined if an entry kept the waiter out until the end, or the servers were not watched. */
const openingOf = (
  { from: stalledAt, to, turns: [{ key, process, from: askedAt }] }: Wait,
  run: RunState,
): Opening | undefined => {
  // Only the time in which the changes on all servers were recorded can be judged.
  const from = Math.max(
    stalledAt,
    Math.max(...run.entries.stores.map((store) => run.entries.watchedSince(store, to))),
  );
  if (from >= to) return undefined;
  // The holders of a semaphore's other permits are not in the waiter's way.
  const isOfOtherPermit = (entry: Entry): boolean =>
    run.contract.permits !== undefined &&
    run.turns
      .ofOwner(entry, entry.created.earliestAt)
      .some(
        ({ entered, exited }) =>
          entered && entered.at <= from && (exited?.at ?? NEVER) >= to - RECORDING_LAG,
      );
  // Look back a little, because the release may have come during a brief fault, at whose end the
  // stall begins. The last moment is left out, because it has the grant that ends the stall.
  const since = from - REACTION_TIME - RECORDING_LAG;
  const entries = run.entries
    .ofKey(key, since, to - RECORDING_LAG)
    .filter((entry) => !isOfOtherPermit(entry));
  const lastsToEnd = (entry: Entry): boolean => entry.to >= to - RECORDING_LAG;
  // Permits are not always granted in the order of a queue, so any other waiter may have been next.
  if (
    run.contract.permits &&
    entries.some((entry) => entry.owner !== process && lastsToEnd(entry))
  ) {
    return undefined;
  }
  // The oldest entry that lasted keeps the waiter out, unless it is the waiter's own place in a
  // queue.
  const oldestLasting = entries.find(lastsToEnd);
  if (oldestLasting) {
    // An entry that no query of this wait has created is left over from an earlier turn.
    const hasQueued = run.traffic
      .lockQueriesOf(process, askedAt, to)
      .some(({ changes }) => changes.some(({ entry }) => entry === oldestLasting.created.entry));
    const isOwnPlace = oldestLasting.created.queued && oldestLasting.owner === process && hasQueued;
    // An owner that has queued again waits behind its own abandoned entry.
    const hasQueuedAgain = entries.some(
      (entry) => entry.owner === process && entry.from > oldestLasting.from && lastsToEnd(entry),
    );
    if (!isOwnPlace || hasQueuedAgain) return undefined;
  }
  const lastBlocker = entries
    .filter((entry) => entry.from < (oldestLasting?.from ?? to) && entry !== oldestLasting)
    .toSorted((one, other) => other.to - one.to)[0];
  return {
    from: Math.max(from, lastBlocker?.to ?? from, oldestLasting?.from ?? from),
    lastBlocker,
    place: oldestLasting,
  };
};

/** How long waiters took to enter after a release, where no fault met them. */
const handoversIn = (run: RunState): Nanos[] =>
  run.turns.held.flatMap(({ key, process, from, entered, asked }) => {
    const released = run.entries
      .ofKey(key, from, entered.at)
      .findLast(({ owner, to }) => owner !== process && to <= entered.at);
    const isUndisturbedHandover =
      asked &&
      released?.ended?.what === 'deleted' &&
      run.faults.disturbing(process, 'servers', from, entered.at).length === 0;
    return isUndisturbedHandover ? [entered.at - released.to] : [];
  });

/** How long this waiter may leave the free lock alone. */
const allowedWaitOf = (
  stall: Wait,
  { lastBlocker }: Opening,
  handovers: readonly Nanos[],
  run: RunState,
): Nanos => {
  const { process, from } = stall.turns[0];
  const slowest = handovers.reduce((longest, time) => Math.max(longest, time), 0);
  // A waiter that was certainly notified of the release gets less time than a waiter that must
  // poll.
  const wasNotified =
    lastBlocker?.ended?.what === 'deleted' &&
    lastBlocker.ended.by !== undefined &&
    lastBlocker.owner !== process &&
    // The waiter had asked to be notified, and stayed connected.
    run.traffic.sentBy(process, from, stall.to).some(({ listens }) => listens) &&
    run.traffic.disconnectsOf(process, from, stall.to - RECORDING_LAG).length === 0 &&
    // It got no error afterwards, which would allow it to back off.
    !run.traffic
      .lockQueriesOf(process, from, stall.to)
      .some(({ reply }) => reply?.error && reply.at > lastBlocker.to) &&
    // No other process was waiting, so the notification cannot have gone to another.
    run.turns.all.every(
      (turn) =>
        turn.process === process ||
        turn.from > lastBlocker.to ||
        (turn.entered?.at ?? turn.to) < lastBlocker.to,
    );
  return Math.max(
    ALLOWED_SLOWDOWN * slowest,
    wasNotified && handovers.length > 0 ? BUSY_DELAY : run.lock.longestWait,
  );
};

/**
 * The lock was free, and the waiter kept getting an error. Errors may last for `allowedWait`, since
 * a server or a queue may need that time. A missing Lua script gets a fixed, short limit instead,
 * because only the client can load it again.
 */
const neverGranted = (
  { to, turns }: Wait,
  { from }: Opening,
  allowedWait: Nanos,
  run: RunState,
): Accusation | undefined => {
  const [{ asker, process, key }] = turns;
  const sent = run.traffic.lockQueriesOf(process, from, to);
  // An `unready` server, such as one that is loading its data, can grant the lock to nobody.
  const errors = sent.filter(({ reply }) => reply?.error && reply.errorKind !== 'unready');
  const last = errors.at(-1);
  // When each shape of query last succeeded before the last error. The asker has recovered from any
  // errors before that, so they do not count.
  const lastSuccessByShape = new Map(
    sent.flatMap(({ shape, at, reply }) =>
      reply && !reply.error && at < (last?.at ?? 0) ? [[shape, at]] : [],
    ),
  );
  const first = errors.find(({ shape, at }) => at > (lastSuccessByShape.get(shape) ?? 0));
  // The errors must have gone on for at least half of the time in which the lock was free.
  if (!first || !last || last.at - first.at < (to - from) / 2) return undefined;
  const error = errorInWords(last);
  const lacksScript = last.reply?.errorKind === 'unknown-script';
  const limit = lacksScript
    ? 2 * BUSY_DELAY + run.pauses.timePausedWithProxy(process, from, to)
    : allowedWait;
  if (to - from < limit) return undefined;
  if (!lacksScript && run.stallWaits.mayBeSlow(process, from)) return undefined;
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
 * Whether the waiter may be in a queue that we do not see. A fair lock on Redis keeps its queue in
 * other keys, where the place of a waiter that is gone may last. There are two signs of that: the
 * server answered an attempt without granting the free lock, or another waiter had died before.
 */
const mayBeQueued = (
  { turns: [{ process }] }: Wait,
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

/**
 * The waiter lost its connection and never came back. A client that backs off may stay away for
 * about as long as it was cut off, so it gets that much more time.
 */
const neverReconnects = (
  turn: Turn,
  { from, to }: TimeSpan,
  allowedWait: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { asker, process, key } = turn;
  const faults = run.faults.disturbing(process, 'servers', turn.from, to);
  const totalFaultTime = faults.reduce(
    (sum, { injectAt, healedAt }) => sum + healedAt - injectAt,
    0,
  );
  // Only faults that hit a single query (`atQuery`) are brief enough for this rule.
  if (
    faults.some(({ kind }) => !effectsOf(kind).atQuery) ||
    to - from < allowedWait + totalFaultTime
  ) {
    return undefined;
  }
  const last = run.traffic.sentBy(process, turn.from, to).at(-1);
  return {
    name: 'liveness:no-reconnect',
    contenders: [asker],
    key,
    text: `${asker} lost a connection. Its acquire neither failed nor sent a request, while the lock was free for ${span(from, to)}.`,
    proof: [
      ...askLine(turn),
      ...(last ? [exchangeLine(last, `and nothing follows for ${span(last.at, to)}`)] : []),
    ],
  };
};

/** Advice that names the cause of a missed wake-up. Undefined if the queries show no cause. */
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

/**
 * An application does not report its attempts, which are only inferred from its queries. So it may
 * have stopped waiting, unless it still has a place in the queue.
 */
const mayHaveGivenUp = ({ isInferred }: Turn, { place }: Opening): boolean =>
  isInferred === true && !place;

/** The end of the last entry in the waiter's way. It may have come while a fault was still on. */
const changeThatFreed = (
  { key, process, from: askedAt }: Turn,
  { from, lastBlocker }: Opening,
  { entries }: RunState,
): Change | undefined =>
  (lastBlocker ?? entries.ofKey(key, askedAt, from).findLast(({ owner }) => owner !== process))
    ?.ended;

/**
 * Whether the waiter has subscribed to the lock's release, as with SUBSCRIBE or a watch, and has
 * stayed connected until `to`.
 */
const isListening = ({ process, from }: Turn, to: Nanos, { traffic }: RunState): boolean =>
  traffic.disconnectsOf(process, from, to - RECORDING_LAG).length === 0 &&
  traffic.sentBy(process, from, to).some(({ listens }) => listens);

/**
 * The part of the stall that belongs to the attempt during which the lock became free. An attempt
 * with a time limit may sleep until it gives up, and the next one then gets the lock at once.
 */
const untilAttemptEnds = (stall: Wait, { from }: Opening): Wait => {
  const { turns } = stall;
  const lastTurn = turns.findLast((attempt) => attempt.from <= from + RECORDING_LAG) ?? turns[0];
  return { ...stall, lastTurn, to: Math.min(stall.to, lastTurn.entered?.at ?? lastTurn.to) };
};

/** A connection that a fault has closed before the turn counts too, unless a query was answered since. */
const latestCutOf = ({ process, from }: Turn, to: Nanos, run: RunState): Nanos | undefined => {
  const at = run.traffic.disconnectsOf(process, 0, to).at(-1);
  if (at === undefined || at >= from) return at;
  const isByFault = run.faults.disturbing(process, 'servers', at, at).length > 0;
  return isByFault && !run.traffic.sentBy(process, at, to).some(({ reply }) => reply)
    ? at
    : undefined;
};

/** The waiter slept for longer than `allowedWait` while the lock was free. */
const lostWakeUp = (
  stall: Wait,
  opening: Opening,
  allowedWait: Nanos,
  run: RunState,
): Accusation | undefined => {
  const { to, lastTurn: turn } = stall;
  const { from, place } = opening;
  const { asker, process, key } = turn;
  // After a lost connection, the waiter's sleep counts only from its first answered query.
  // `connectedAt` is undefined if there was none.
  const cutOffAt = latestCutOf(turn, to - RECORDING_LAG, run);
  const connectedAt =
    cutOffAt === undefined
      ? from
      : run.traffic.sentBy(process, cutOffAt, to).find(({ reply }) => reply)?.at;
  const asleepSince = Math.max(from, connectedAt ?? from);
  const sent = run.traffic.lockQueriesOf(process, asleepSince, to - RECORDING_LAG);
  const isAsleep = sent.every(({ at }) => at < asleepSince + BUSY_DELAY / 2);
  if (
    !isAsleep ||
    to - asleepSince < allowedWait ||
    mayHaveGivenUp(turn, opening) ||
    mayBeQueued(stall, opening, sent, run)
  ) {
    return undefined;
  }
  const freed = changeThatFreed(turn, opening, run);
  const listens = isListening(turn, to, run);
  // A waiter that listens for a release must not sleep through one. Any other may be backing off,
  // and only a long wait can show that it never comes back.
  const missedRelease = listens && freed?.what === 'deleted';
  if (!missedRelease && run.stallWaits.mayBeSlow(process, from)) return undefined;
  if (connectedAt === undefined) return neverReconnects(turn, { from, to }, allowedWait, run);
  const lastQueries = run.traffic.lockQueriesOf(process, turn.from, to - RECORDING_LAG).slice(-2);
  // A query with which the waiter took back the key of a failed attempt.
  const undoing = lastQueries.find(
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
        run.traffic.lockQueriesOf(process, cutOffAt, to - RECORDING_LAG).length === 0,
      hasUndone: undoing !== undefined,
      listens,
    }),
    proof: [
      ...askLine(turn),
      ...lastQueries.map((exchange) =>
        exchangeLine(exchange, exchange === undoing ? 'and its own key is gone' : undefined),
      ),
      ...(freed ? [changeLine(freed, 'the lock is free')] : []),
      ...enterLine(turn),
    ],
  };
};

/**
 * Whether every holder has its own entry. Only then do the entries show that a shared lock has
 * room. A semaphore may instead keep a count, or a list of its free permits.
 */
const hasEntryForEachHolder = (run: RunState): boolean =>
  run.holds.all.every((hold) => grantedEntriesOf(hold, run).some(({ created }) => !created.adds));

export function* wakeUp(run: RunState, stalls: readonly Wait[]): Generator<Accusation | undefined> {
  // A lock for work that is due once in each period (`oncePer`) refuses contenders on purpose.
  if (stalls.length === 0 || run.contract.oncePer) return;
  const deadlocks = stalls.flatMap((stall) => deadlockIn(stall, run) ?? []);
  yield* deadlocks;
  if (deadlocks.length > 0) return;
  const entriesShowRoom = hasOneHolder(run.contract) || hasEntryForEachHolder(run);
  if (!entriesShowRoom) return;
  const handovers = handoversIn(run);
  for (const stall of stalls) {
    const opening = openingOf(stall, run);
    if (!opening) continue;
    const [{ process }] = stall.turns;
    // A starting ZooKeeper may accept a connection and never answer it. The lock is not to blame.
    if (awaitsHandshake(process, opening.from, stall.to, run)) continue;
    const pausedFor = run.pauses.timePausedWithProxy(process, opening.from, stall.to);
    const allowedWait = allowedWaitOf(stall, opening, handovers, run) + pausedFor;
    const sleep = untilAttemptEnds(stall, opening);
    yield blockedThread(stall, opening, allowedWait, run) ??
      neverGranted(stall, opening, allowedWait, run) ??
      lostWakeUp(sleep, opening, allowedWaitOf(sleep, opening, handovers, run) + pausedFor, run);
  }
}
