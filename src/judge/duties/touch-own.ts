/**
 * Checks the duty "touch only your own": no query may delete, overwrite or prolong the entry of
 * another holder. In the classic bug, c1's lease expires, c2 takes the lock, and c1's release
 * deletes c2's key without comparing the token.
 *
 * `accuse` judges each recorded change of an entry. Most helpers rule out legitimate changes, such
 * as the takeover of an expired record.
 */

import { type Entry, expiryOf, lastWrite, renewalShapesOf } from '../../history/entries.ts';
import { isRedis } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { certainlyAhead } from '../../history/stored-lock.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { HeldTurn, Turn } from '../../history/turns.ts';
import { wasHeld } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { namesKey } from '../../model/conversation.ts';
import type { ProofLine } from '../../model/duty.ts';
import type { BreachName } from '../../model/failures.ts';
import { keyInWords, lockNameOf } from '../../model/postgres-lock.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { CLOCK_ERROR, leastRemaining, RECORDING_LAG } from '../../model/tolerances.ts';
import {
  type Accusation,
  asDecidingWrite,
  changeLine,
  enterLine,
  exchangeLine,
  OWN_IDENTITY,
  sharesSession,
} from './proof.ts';
import { sqlAdvice } from './sql-advice.ts';

const BREACH_BY_CHANGE = {
  deleted: { name: 'release:foreign-delete', verb: 'deleted' },
  overwritten: { name: 'release:foreign-overwrite', verb: 'overwrote' },
  renewed: { name: 'release:foreign-renewal', verb: 'prolonged' },
} as const satisfies Partial<Record<Change['what'], { name: BreachName; verb: string }>>;

const READER_ADVICE =
  'Let a reader remove only its own entry, and free the lock only when no reader is left. A renewal must prolong every key that counts the reader.';

/** The turn whose hold depended on this entry at that time, if any. */
const turnDependingOn = (entry: Entry, at: Nanos, run: RunState): HeldTurn | undefined =>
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
const earliestExpiryAgeOf = ({ stored }: Entry, { ttl }: Change, { lock }: RunState): Nanos => {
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

/**
 * Whether the change may be a legitimate takeover. A contender that acquires may find a record that
 * has expired by the lock's own rule, which the servers do not know.
 */
const mayTakeOver = (change: Change, entry: Entry, run: RunState): boolean => {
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
  // A semaphore may keep its free permits in a list. Taking the last permit deletes that list.
  const mayBeListOfPermits =
    run.contract.permits && entry.created.adds && entry.created.entry === undefined;
  if (mayBeListOfPermits) return true;
  // The entry may look expired because a fault has moved a clock, or because it is old enough.
  return (
    run.faults.movedClockFor(change.by ?? '', write.at, change.at) ||
    change.at - write.earliestAt > earliestExpiryAgeOf(entry, write, run)
  );
};

/** Whether the change made the entry last longer than its owner had set it to. */
const prolongs = (change: Change, entry: Entry, run: RunState): boolean => {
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
  { contract, turns }: RunState,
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
  { subject, turns, traffic }: RunState,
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
const victimOf = (change: Change, entry: Entry, run: RunState): HeldTurn | undefined => {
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
 * Whether the query is one with which leaders renew their key. If it overwrites another leader's
 * key, the history shows it as an acquire, but the advice must be about the renewal.
 */
const isLeadersRenewal = (
  { exchange }: Change,
  { subject: { foundLock }, entries }: RunState,
): boolean =>
  foundLock?.tenure === 'term' &&
  exchange !== undefined &&
  renewalShapesOf(entries.all, foundLock.acquires).has(exchange.shape);

/** The advice for a lock whose acquire has written over a lock that was held. */
const adviceOnAcquire = ({ key }: Entry, { begin }: RunState): string => {
  const means = isRedis(begin) ? 'SET … NX PX, or a script' : 'a conditional request';
  return (
    sqlAdvice('acquire', key) ??
    `Check the key, take it and set its expiry in one request: ${means}.`
  );
};

const offendingLine = (change: Change, entry: Entry, victim: HeldTurn): ProofLine => {
  const { exchange } = change;
  // A proof lists queries in the order in which they were sent. The query at fault may have been
  // sent before the victim's, and have arrived after it. If the two were almost simultaneous, the
  // line gets the time of its arrival, so that the proof shows the order in which the server ran
  // them.
  const wasOvertaken =
    exchange !== undefined && exchange.line < (entry.created.exchange?.line ?? 0);
  const isRace = wasOvertaken && change.at - exchange.at < CLOCK_ERROR;
  return {
    ...changeLine(
      change,
      `and ${wasOvertaken && !isRace ? 'by then ' : ''}the key was ${victim.asker}'s`,
    ),
    ...(isRace && { at: change.at }),
  };
};

/**
 * The lines that show how the culprit got its own entry in this turn, and lost it before the victim
 * took the lock. Empty if it had none, or removed it by itself.
 */
const lossOfOwnEntry = (turn: Turn, victimsEntry: Entry, { entries }: RunState): ProofLine[] => {
  const ownEntry = entries
    .ofTurn(turn, turn.from, victimsEntry.from)
    .findLast(({ node, from }) => node === victimsEntry.node && from >= turn.from);
  const { ended } = ownEntry ?? {};
  if (!ownEntry || !ended || ended.by === turn.process || ended.at > victimsEntry.from) return [];
  const loss = changeLine(ended, `so ${turn.asker} has lost it`);
  // Redis may notice an expiry only when the victim's query touches the key. The proof lists that
  // query at the time of its sending, which would put it before the expiry that it depends on.
  const askedAt = victimsEntry.created.exchange?.at ?? loss.at;
  const isNoticedLate = askedAt < loss.at && loss.at - askedAt < CLOCK_ERROR;
  return [changeLine(ownEntry.created), { ...loss, ...(isNoticedLate && { at: askedAt }) }];
};

const accuse = (change: Change, entry: Entry, run: RunState): Accusation | undefined => {
  const { by: culprit, what, exchange } = change;
  if (culprit === undefined || culprit === entry.owner) return undefined;
  if (what !== 'deleted' && what !== 'overwritten' && what !== 'renewed') return undefined;
  const victim = victimOf(change, entry, run);
  if (!victim) return undefined;
  const { name, verb } = BREACH_BY_CHANGE[what];
  const turn = run.turns.ofOwner({ owner: culprit, key: entry.key }, change.earliestAt).at(-1);
  // The start of the phase in which the culprit made the change: its release, hold or attempt.
  const phaseStart = [turn?.exited?.at, turn?.entered?.at, turn?.from].find(
    (at) => at !== undefined && at <= change.earliestAt,
  );
  // The culprit may have checked whose key it is in a separate query, which the proof then shows.
  const ownerCheck = run.traffic
    .lockQueriesOf(culprit, phaseStart ?? change.at, change.earliestAt)
    .findLast(
      ({ id, node, shape, changes }) =>
        shape !== 'BEGIN' && id !== exchange?.id && node === exchange?.node && changes.length === 0,
    );
  const isAcquire = what !== 'deleted' && turn?.asked !== undefined && phaseStart === turn.from;
  const specificAdvice = (): string | undefined => {
    if (sharesSession(culprit, entry, change.at, run)) return OWN_IDENTITY;
    if (isAcquire && !isLeadersRenewal(change, run)) return adviceOnAcquire(entry, run);
    const areBothReaders = victim.shared && turn?.shared;
    return areBothReaders ? READER_ADVICE : undefined;
  };
  return {
    name,
    contenders: [culprit, victim.asker],
    key: victim.key,
    text: `${culprit} ${verb} ${keyInWords(entry.created.key)}${change.node ? ` on ${change.node}` : ''}, and the key was ${victim.asker}'s.`,
    advice: specificAdvice(),
    background: turn ? lossOfOwnEntry(turn, entry, run) : [],
    proof: [
      ...(ownerCheck ? [exchangeLine(ownerCheck)] : []),
      changeLine(entry.created),
      ...(victim.entered.at < change.at ? enterLine(victim) : []),
      asDecidingWrite(offendingLine(change, entry, victim)),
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
