/**
 * Finds the thefts of a run: the changes by which a contender deleted, overwrote, prolonged or
 * shortened the entry of another holder. Most helpers rule out legitimate changes, such as the takeover of an
 * expired record.
 */

import { hasOneHolder } from '../model/contract.ts';
import { namesKey } from '../model/conversation.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { lockNameOf } from '../model/postgres-lock.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { CLOCK_ERROR, leastRemaining, RECORDING_LAG } from '../model/tolerances.ts';
import { type Entry, expiryOf, lastWrite } from './entries.ts';
import type { Grant } from './grant.ts';
import { isFor } from './meaning.ts';
import { certainlyAhead } from './stored-lock.ts';
import { NEVER } from './time-span.ts';
import type { Timeline } from './timeline.ts';
import type { Change, Exchange } from './traffic.ts';
import { type HeldTurn, wasHeld } from './turn.ts';

export interface Theft {
  readonly thief: string;
  /** The hold that the thief was releasing, if the victim is another thread of its process. */
  readonly sibling?: HeldTurn;
  readonly victim: HeldTurn;
  readonly entry: Entry;
  readonly what: 'deleted' | 'overwritten' | 'renewed' | 'shortened';
  readonly change: Change;
}

/** The turn whose hold depended on this entry at that time, if any. */
const turnDependingOn = (entry: Entry, at: Nanos, run: Timeline): HeldTurn | undefined =>
  run.turns
    .ofOwner(entry, at)
    .filter(wasHeld)
    .find((turn) => {
      // The hold depends on its newest entry on that server, and on any other that the same query
      // created.
      const latest = run.entries
        .ofTurn(turn, entry.from, Math.max(at, turn.entered.at))
        .findLast(({ node }) => node === entry.node);
      return (
        at < (turn.exited?.at ?? NEVER) &&
        (latest === entry || latest?.created.request === entry.created.request)
      );
    });

/** Whether the entry is a table row without an end time. Its lease counts from its last write. */
const isRowWithoutEnd = ({ key }: Entry): boolean => lockNameOf(key)?.form === 'record';

/**
 * The age from which a lock may regard this entry as expired, counted from its owner's last write.
 * To allow for error, that is only half of the known lease (`leastRemaining`). If the lease is
 * unknown, the entry is protected only for a moment (`RECORDING_LAG`).
 */
const earliestExpiryAgeOf = ({ stored }: Entry, { ttl }: Change, { lock }: Timeline): Nanos => {
  const hasTimeInValue = stored?.isDated;
  if (!stored || !hasTimeInValue) {
    const isTtlTheLease = ttl !== undefined && lock.hiddenLease === undefined;
    return isTtlTheLease ? leastRemaining(millisToNanos(ttl)) : RECORDING_LAG;
  }
  // The time in the value may be the real end of the lease, and the time to live only a clean-up.
  // The shorter of the two counts.
  const storedLease = stored.end ? certainlyAhead(stored.end) : 0;
  return Math.max(
    RECORDING_LAG,
    leastRemaining(millisToNanos(Math.min(storedLease, ttl ?? storedLease))),
  );
};

/** A semaphore may keep its free permits in a list. Taking the last permit deletes that list. */
export const mayBeListOfPermits = ({ created }: Entry, { contract }: Timeline): boolean =>
  Boolean(contract.permits && created.adds) && created.entry === undefined;

/**
 * Whether the change may be a legitimate takeover. A contender that acquires may find a record that
 * has expired by the lock's own rule, which the servers do not know.
 */
const mayTakeOver = (change: Change, entry: Entry, run: Timeline): boolean => {
  if (mayBeListOfPermits(entry, run)) return true;
  const sentAt = change.earliestAt;
  const turns = run.turns.ofOwner({ owner: change.by, key: entry.key }, sentAt);
  // A self-driven program does not report its attempts, so any query may belong to one.
  const hasUnknownPurpose = run.subject.isSelfDriven && !turns.some(({ asked }) => asked);
  const isAcquiring =
    hasUnknownPurpose || turns.some(({ entered }) => sentAt < (entered?.at ?? NEVER));
  const write = lastWrite(entry, change.at);
  // A table may also be cleared of old rows in the background.
  if (!isAcquiring) {
    return (
      isRowWithoutEnd(entry) && !turns.some(wasHeld) && change.at - write.earliestAt > RECORDING_LAG
    );
  }
  // The entry may look expired because a fault has moved a clock, or because it is old enough.
  return (
    run.faults.movedClockFor(change.by ?? '', write.at, change.at) ||
    change.at - write.earliestAt > earliestExpiryAgeOf(entry, write, run)
  );
};

/** Whether the change made the entry last longer than its owner had set it to. */
const prolongs = (change: Change, entry: Entry, run: Timeline): boolean => {
  if (isRowWithoutEnd(entry)) return true;
  // The previous write to the entry.
  const { at, ttl } = entry.updates.findLast(({ line }) => line < change.line) ?? entry.created;
  if (ttl === undefined) return false;
  const newTtl = change.ttl ?? Number.POSITIVE_INFINITY;
  // A waiter that finds a key without an expiry may set one as a repair, just when the owner sets
  // its own.
  const mayBeRepair =
    entry.created.ttl === undefined &&
    !run.turns.ofOwner({ owner: change.by, key: entry.key }, change.earliestAt).some(wasHeld);
  // This write came later than the previous one, and set at least the same time to live. So the
  // expiry has moved on, whatever the clocks say.
  const restartsLease = newTtl >= ttl && !change.adds && !mayBeRepair;
  // Otherwise the old and the new expiry are compared, which are exact only to `CLOCK_ERROR`. For a
  // row on PostgreSQL, it is enough that the expiry did not clearly move back. For any other key,
  // it must clearly have moved on.
  const isPostgresLock = lockNameOf(entry.key) !== undefined;
  const margin = isPostgresLock ? -CLOCK_ERROR : CLOCK_ERROR;
  if (!restartsLease && change.at + millisToNanos(newTtl) < at + millisToNanos(ttl) + margin) {
    return false;
  }
  // A key with entries of several contenders has one time to live. A contender that has its own
  // entry in the key may renew that, although this prolongs the others too.
  return !run.entries
    .ofKey(entry.key, change.at, change.at + CLOCK_ERROR)
    .some(({ owner, node, from }) => owner === change.by && node === entry.node && from < entry.to);
};

/**
 * For a lock with several holders: whether this entry is the victim's alone, so that no other
 * contender may write to it.
 */
const belongsToOneHolder = (
  { created, key }: Entry,
  victim: HeldTurn | undefined,
  { by, earliestAt }: Change,
  { contract, turns }: Timeline,
): boolean => {
  // Holders may share the lock's main key, the parts of a key, and a count.
  const isMainKey = created.key === key;
  const isPartOfKey = created.entry !== undefined;
  if (isMainKey || isPartOfKey || created.adds) return false;
  // Work that is due once in each period has a key for each period. A contender may swap that key's
  // value just to see whether it is the first, so its write counts only if it then enters.
  if (contract.oncePer) return turns.ofOwner({ owner: by, key }, earliestAt).some(wasHeld);
  // The separate key of a read-write lock's writer has one holder. A `shared` holder is a reader.
  return contract.readWrite === true && !victim?.shared;
};

/**
 * Whether the change only stores the result of finished work, in a record that outlasts the work.
 * Even if that write comes late, it does not shorten the key's life, so it lets nobody in.
 */
const storesResult = (
  change: Change,
  entry: Entry,
  { subject, turns, traffic }: Timeline,
): boolean => {
  const { what, by, at, earliestAt, ttl = Number.POSITIVE_INFINITY } = change;
  const leavesLockTakenAfterWork = subject.foundLock?.tenure === 'period';
  const shortensLife = at + millisToNanos(ttl) < expiryOf(entry);
  if (what !== 'overwritten' || !leavesLockTakenAfterWork || shortensLife) return false;
  // The end of the writer's last hold.
  const exited = turns
    .ofOwner({ owner: by, key: entry.key }, 0, earliestAt)
    .findLast(wasHeld)?.exited;
  if (by === undefined || !exited || exited.how === 'died' || exited.at > earliestAt) return false;
  // Only the first write after the work can be its result. If the process has since had another
  // write answered, or has sent a query that acquires the lock, it has begun its next turn.
  const beginsNextTurn = (query: Exchange): boolean =>
    query.changes.some(({ key }) => key === entry.key)
      ? query.reply !== undefined
      : subject.foundLock?.acquires.includes(query.shape) === true && namesKey(query, entry.key);
  return !traffic
    .lockQueriesOf(by, exited.at, earliestAt)
    .some((query) => query !== change.exchange && beginsNextTurn(query));
};

/**
 * The holder that a change by another contender has wronged. Undefined if the change is legitimate.
 */
const victimOf = (change: Change, entry: Entry, run: Timeline): HeldTurn | undefined => {
  const { what } = change;
  const victim = turnDependingOn(entry, change.at, run);
  const mayBeSharedWrite =
    what !== 'deleted' &&
    !hasOneHolder(run.contract) &&
    !belongsToOneHolder(entry, victim, change, run);
  if (!victim || mayBeSharedWrite) return undefined;
  const isHarmless =
    what === 'renewed' ? !prolongs(change, entry, run) : mayTakeOver(change, entry, run);
  return isHarmless || storesResult(change, entry, run) ? undefined : victim;
};

/**
 * The servers cannot tell the threads of a process apart. But a holder that leaves only when the test
 * tells it to has not released its key before. So a thread with an older hold has deleted it, if
 * that thread was releasing at the time.
 */
const theftBySibling = (change: Change, entry: Entry, run: Timeline): Theft[] => {
  const { what, at, earliestAt } = change;
  if (what !== 'deleted' || run.subject.isSelfDriven || !hasOneHolder(run.contract)) return [];
  const victim = turnDependingOn(entry, at, run);
  if (victim?.exited?.how !== 'done' || victim.entered.at > earliestAt) return [];
  const sibling = run.turns
    .ofOwner(entry, earliestAt)
    .filter(wasHeld)
    .find(({ entered, exited }) => entered.at < entry.from && (exited?.at ?? NEVER) < earliestAt);
  const isReleasing = sibling?.exited && sibling.exited.at > victim.entered.at;
  return isReleasing ? [{ thief: sibling.process, sibling, victim, entry, what, change }] : [];
};

/**
 * Whether the change makes a key that several holders share expire well before the lease that this
 * entry's owner had set. Only the last change of a query counts, since a script may set it twice.
 */
const shortens = (change: Change, entry: Entry, run: Timeline): boolean => {
  const { what, ttl, at, line, request } = change;
  if (what !== 'renewed' || ttl === undefined || hasOneHolder(run.contract)) return false;
  const own = lastWrite(entry, at);
  const isLast = !entry.updates.some((write) => write.request === request && write.line > line);
  const hasWrongClocks = run.faults.all.some(({ kind }) => effectsOf(kind).movesContenderClock);
  if (own.ttl === undefined || !isLast || hasWrongClocks) return false;
  const ownEnd = own.earliestAt + millisToNanos(own.ttl);
  // An owner that has only kept the longer expiry of another holder has not shown its own lease.
  const before = entry.updates.findLast((write) => write.line < own.line) ?? entry.created;
  const endBefore =
    before === own ? NEVER : before.at + millisToNanos(before.ttl ?? Number.POSITIVE_INFINITY);
  const isOwnLease = Math.abs(ownEnd - endBefore) > RECORDING_LAG;
  return isOwnLease && at + millisToNanos(ttl) + RECORDING_LAG < ownEnd;
};

const theftBy = (change: Change, entry: Entry, run: Timeline): Theft[] => {
  const { by: thief, what } = change;
  if (thief === undefined) return [];
  if (thief === entry.owner) return theftBySibling(change, entry, run);
  if (shortens(change, entry, run)) {
    const victim = turnDependingOn(entry, change.at, run);
    return victim ? [{ thief, victim, entry, what: 'shortened', change }] : [];
  }
  if (what !== 'deleted' && what !== 'overwritten' && what !== 'renewed') return [];
  const victim = victimOf(change, entry, run);
  return victim ? [{ thief, victim, entry, what, change }] : [];
};

/** In the order of the stolen entries. Call it after the last line. */
export const theftsIn = (run: Timeline): Theft[] =>
  run.entries.all.flatMap((entry) =>
    [
      ...entry.updates.filter(({ what }) => what === 'renewed'),
      ...(entry.ended ? [entry.ended] : []),
    ].flatMap((change) => theftBy(change, entry, run)),
  );

/** A watch may report the entry only after its owner has had the reply. */
const latestCreationOf = ({ from, created }: Entry): Nanos =>
  Math.min(from, created.exchange?.reply?.at ?? from);

interface WithThefts {
  readonly thefts: readonly Theft[];
}

/**
 * The thefts by a release or a renewal that was sent when the key was already another's. The others
 * are made by an attempt, or by a query that a fault has held up.
 */
export const directThefts = ({ thefts }: WithThefts): Theft[] =>
  thefts.filter(
    ({ entry, change: { exchange, earliestAt } }) =>
      earliestAt >= latestCreationOf(entry) &&
      (exchange ? isFor('release', exchange) || isFor('renew', exchange) : true),
  );

/** When one of those thefts first hit the key of this grant; else `NEVER`. */
export const stolenAt = ({ hold }: Grant, run: WithThefts): Nanos =>
  directThefts(run)
    .filter(({ victim }) => victim === hold?.turn)
    // A watch may report a change only after the next holder has entered.
    .reduce((first, { change }) => Math.min(first, change.exchange?.at ?? change.at), NEVER);
