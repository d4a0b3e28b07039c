/**
 * Touch only your own: no request deletes, overwrites or prolongs the entry of another holder.
 * Taking over an expired record is no breach.
 */

import { type Entry, expiryOf, lastWrite } from '../../history/entries.ts';
import { isRedis } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { certainlyAhead } from '../../history/stored-lock.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turns.ts';
import { wasHeld } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { namesKey } from '../../model/conversation.ts';
import type { BreachName } from '../../model/failures.ts';
import { keyInWords, lockNameOf } from '../../model/postgres-lock.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { CLOCK_ERROR, leastRemaining, RECORDING_LAG } from '../../model/tolerances.ts';
import {
  type Accusation,
  changeLine,
  enterLine,
  exchangeLine,
  OWN_IDENTITY,
  sharesSession,
} from './proof.ts';
import { sqlAdvice } from './sql-advice.ts';

const WRONGS = {
  deleted: { name: 'release:foreign-delete', verb: 'deleted' },
  overwritten: { name: 'release:foreign-overwrite', verb: 'overwrote' },
  renewed: { name: 'release:foreign-renewal', verb: 'prolonged' },
} as const satisfies Partial<Record<Change['what'], { name: BreachName; verb: string }>>;

const OWN_SHARE =
  'Let a reader remove only its own entry, and free the lock only when no reader is left. A renewal must prolong every key that counts the reader.';

/** The hold that rested on this entry at that time. */
const holdOn = (entry: Entry, at: Nanos, run: RunState): HeldTurn | undefined =>
  run.turns
    .ofOwner(entry, at)
    .filter(wasHeld)
    .find((turn) => {
      const latest = run.entries
        .ofTurn(turn, entry.from, Math.max(at, turn.entered.at))
        .findLast(({ node }) => node === entry.node);
      return (
        at < (turn.exited?.at ?? NEVER) &&
        (latest === entry || latest?.created.request === entry.created.request)
      );
    });

/** A row that states no end. Its lease counts from its last write. */
const isRecord = ({ key }: Entry): boolean => lockNameOf(key)?.form === 'record';

/**
 * The age from which a record may count as expired. If its value has a time, its time to live may
 * be a mere clean-up.
 */
const earliestEndOf = ({ stored }: Entry, { ttl }: Change, { lock }: RunState): Nanos => {
  if (!stored?.isDated) {
    return ttl === undefined || lock.hiddenLease !== undefined
      ? RECORDING_LAG
      : leastRemaining(nanos(ttl));
  }
  const ahead = stored.end ? certainlyAhead(stored.end) : 0;
  return Math.max(RECORDING_LAG, leastRemaining(nanos(Math.min(ahead, ttl ?? ahead))));
};

/**
 * A contender that acquires may find a record that has expired by the lock's own rule, which the
 * servers do not know.
 */
const mayTakeOver = (change: Change, entry: Entry, run: RunState): boolean => {
  const sentAt = change.earliestAt;
  const turns = run.turns.ofOwner({ owner: change.by, key: entry.key }, sentAt);
  const hasUnknownPurpose =
    run.lock.evidence === 'self-driven' && !turns.some(({ asked }) => asked);
  const isAcquiring =
    hasUnknownPurpose || turns.some(({ entered }) => sentAt < (entered?.at ?? NEVER));
  const write = lastWrite(entry, change.at);
  // A table may also be cleared of old rows in the background.
  if (!isAcquiring) {
    return isRecord(entry) && !turns.some(wasHeld) && change.at - write.earliestAt > RECORDING_LAG;
  }
  // A semaphore may keep its free permits in a list, which goes with the last one that is taken.
  if (run.contract.permits && entry.created.adds && entry.created.entry === undefined) return true;
  return (
    run.faults.movedClockFor(change.by ?? '', write.at, change.at) ||
    change.at - write.earliestAt > earliestEndOf(entry, write, run)
  );
};

const prolongs = (change: Change, entry: Entry, run: RunState): boolean => {
  if (isRecord(entry)) return true;
  const { at, ttl } = entry.updates.findLast(({ line }) => line < change.line) ?? entry.created;
  if (ttl === undefined) return false;
  const newTtl = change.ttl ?? Number.POSITIVE_INFINITY;
  // A waiter may give an expiry to a key that it found without one, just as the owner does.
  const mayBeRepair =
    entry.created.ttl === undefined &&
    !run.turns.ofOwner({ owner: change.by, key: entry.key }, change.earliestAt).some(wasHeld);
  // The server ran this write later, and left no less time to live. That proves a new lease without
  // comparing clocks.
  const restartsLease = newTtl >= ttl && !change.adds && !mayBeRepair;
  // A row counts as renewed only if its end has moved, however little.
  const margin = lockNameOf(entry.key) ? -CLOCK_ERROR : CLOCK_ERROR;
  if (!restartsLease && change.at + nanos(newTtl) < at + nanos(ttl) + margin) return false;
  // A key with entries of several contenders has one time to live.
  return !run.entries
    .ofKey(entry.key, change.at, change.at + CLOCK_ERROR)
    .some(({ owner, node, from }) => owner === change.by && node === entry.node && from < entry.to);
};

/**
 * Several holders may share a count or a time to live. A separate key for the writer, or for a
 * period, has one holder. A contender may swap the value of a period's key to see whether it is the
 * first, so that counts only if it enters.
 */
const isKeyOfOne = (
  { created, key }: Entry,
  victim: HeldTurn | undefined,
  { by, earliestAt }: Change,
  { contract, turns }: RunState,
): boolean => {
  if (created.key === key || created.entry !== undefined || created.adds) return false;
  return contract.oncePer
    ? turns.ofOwner({ owner: by, key }, earliestAt).some(wasHeld)
    : contract.readWrite === true && !victim?.shared;
};

/**
 * A record that outlasts the work may get the work's result. If that comes late, the key stays
 * taken for no shorter, so it lets nobody in.
 */
const storesResult = (
  change: Change,
  entry: Entry,
  { begin, turns, traffic }: RunState,
): boolean => {
  const { what, by, at, earliestAt, ttl = Number.POSITIVE_INFINITY } = change;
  if (
    what !== 'overwritten' ||
    begin.foundLock?.tenure !== 'period' ||
    at + nanos(ttl) < expiryOf(entry)
  ) {
    return false;
  }
  const exited = turns
    .ofOwner({ owner: by, key: entry.key }, 0, earliestAt)
    .findLast(wasHeld)?.exited;
  if (by === undefined || !exited || exited.how === 'died' || exited.at > earliestAt) return false;
  // Only the first write after the work ends that turn. After a write or an attempt, the copy has
  // begun its next one.
  const beginsAnew = (request: Exchange): boolean =>
    request.changes.some(({ key }) => key === entry.key)
      ? request.reply !== undefined
      : begin.foundLock?.acquires.includes(request.shape) === true && namesKey(request, entry.key);
  return !traffic
    .lockRequestsOf(by, exited.at, earliestAt)
    .some((request) => request !== change.exchange && beginsAnew(request));
};

const accuse = (change: Change, entry: Entry, run: RunState): Accusation | undefined => {
  const { by: culprit, what, exchange } = change;
  if (
    culprit === undefined ||
    culprit === entry.owner ||
    !(what === 'deleted' || what === 'overwritten' || what === 'renewed')
  ) {
    return undefined;
  }
  const victim = holdOn(entry, change.at, run);
  if (
    what !== 'deleted' &&
    !hasOneHolder(run.contract) &&
    !isKeyOfOne(entry, victim, change, run)
  ) {
    return undefined;
  }
  if (
    !victim ||
    (what === 'renewed' ? !prolongs(change, entry, run) : mayTakeOver(change, entry, run))
  ) {
    return undefined;
  }
  if (storesResult(change, entry, run)) return undefined;
  const { name, verb } = WRONGS[what];
  const turn = run.turns.ofOwner({ owner: culprit, key: entry.key }, change.earliestAt).at(-1);
  const since = [turn?.exited?.at, turn?.entered?.at, turn?.from].find(
    (at) => at !== undefined && at <= change.earliestAt,
  );
  // It may have checked whose key it is, in a request of its own.
  const check = run.traffic
    .lockRequestsOf(culprit, since ?? change.at, change.earliestAt)
    .findLast(
      ({ id, node, shape, changes }) =>
        shape !== 'BEGIN' && id !== exchange?.id && node === exchange?.node && changes.length === 0,
    );
  const isAcquire = what !== 'deleted' && turn?.asked !== undefined && since === turn.from;
  const means = isRedis(run.begin) ? 'SET … NX PX, or a script' : 'a conditional request';
  const onAcquire =
    sqlAdvice('acquire', entry.key) ??
    `Check the key, take it and set its expiry in one request: ${means}.`;
  const onRelease = victim.shared && turn?.shared ? OWN_SHARE : undefined;
  // A proof lists requests as they were sent, and those of one moment as the server ran them.
  const wasOvertaken =
    exchange !== undefined && exchange.line < (entry.created.exchange?.line ?? 0);
  const isRace = wasOvertaken && change.at - exchange.at < CLOCK_ERROR;
  return {
    name,
    contenders: [culprit, victim.asker],
    key: victim.key,
    text: `${culprit} ${verb} ${keyInWords(entry.created.key)}${change.node ? ` on ${change.node}` : ''}, and the key was ${victim.asker}'s.`,
    advice: sharesSession(culprit, entry, change.at, run)
      ? OWN_IDENTITY
      : isAcquire
        ? onAcquire
        : onRelease,
    proof: [
      ...(check ? [exchangeLine(check)] : []),
      changeLine(entry.created),
      ...(victim.entered.at < change.at ? enterLine(victim) : []),
      {
        ...changeLine(
          change,
          `and ${wasOvertaken && !isRace ? 'by then ' : ''}the key was ${victim.asker}'s`,
        ),
        ...(isRace && { at: change.at }),
      },
    ],
  };
};

export function* touchOnlyYourOwn(run: RunState): Generator<Accusation | undefined> {
  for (const entry of run.entries.all) {
    const renewals = entry.updates.filter(({ what }) => what === 'renewed');
    for (const change of [...renewals, ...(entry.ended ? [entry.ended] : [])]) {
      yield accuse(change, entry, run);
    }
  }
}
