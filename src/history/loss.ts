/**
 * Decides whether a holder lost its key, and when. No other file does. The end of each watched
 * entry, and each snapshot, gives a view of the servers. The key is lost in the first view in which
 * the deciding servers lack it.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import { processOf } from '../model/life.ts';
import { lockNameOf } from '../model/postgres-lock.ts';
import type { Nanos } from '../model/time.ts';
import { CLOCK_ERROR, nearlyAll, RECORDING_LAG } from '../model/tolerances.ts';
import { type Entry, expiryOf, lastWrite, STORE, storedEndOf, storesOf } from './entries.ts';
import { type Hold, leaseEndAt } from './grant.ts';
import { grantedEntriesOf, lastSightingOf, tokenOf } from './held-key.ts';
import { isRedis } from './quorum.ts';
import type { RunState } from './run-state.ts';
import { keysWith } from './snapshots.ts';
import { type Moment, NEVER } from './time-span.ts';

export interface Loss extends Moment {
  /**
   * - `expired`: its time to live, or its session, ran out.
   * - `lapsed`: a lease that only the lock knows ran out, such as a time in its value.
   * - `removed`: a request or the server took it away. `entry.ended` says which.
   * - `missing`: a snapshot does not show it.
   */
  readonly how: 'expired' | 'lapsed' | 'removed' | 'missing';
  /** The entry whose end decided it. Absent if a snapshot showed the loss. */
  readonly entry?: Entry;
  /** The deciding servers that were seen without the key. */
  readonly without: readonly string[];
  /** The deciding server was promoted after the grant. */
  readonly promoted: boolean;
}

/**
 * `gone`: the server had the holder's key. `absent`: it was never seen there. `unreached`: the
 * server was out of sight, and granted nothing.
 */
type Presence = 'own' | 'gone' | 'absent' | 'unreached' | 'unknown';

interface View extends Omit<Loss, 'without' | 'promoted'> {
  readonly servers: ReadonlyMap<string, Presence>;
}

/** The loss may precede the `enter`. A release is no loss, unless the holder was still inside. */
export const lossOf = (hold: Hold, run: RunState): Loss | undefined => {
  // The watch of PostgreSQL polls for an expiry. A snapshot may show it a moment sooner, but names
  // no entry.
  const order = ({ at, entry }: View): Nanos =>
    !entry && lockNameOf(hold.key) ? at + RECORDING_LAG : at;
  for (const { servers, ...view } of [
    ...watchedViews(hold, run),
    ...takeoverViews(hold, run),
    ...snapshotViews(hold, run),
  ].toSorted((one, other) => order(one) - order(other))) {
    const promoted = promotionSince(hold, view.at, run);
    const without = lacking(servers, promoted, view.line, run);
    if (without && !outlivedServerClock(hold, view, run)) {
      return { ...view, without, promoted: promoted !== undefined };
    }
  }
  return undefined;
};

/**
 * The end in a row is read by the server's clock, and the lock may go by its clients' clocks. Then
 * a step of the former frees it for no rival.
 */
const outlivedServerClock = (
  hold: Hold,
  { at, how }: Pick<Loss, 'at' | 'how'>,
  { begin, faults, turns, traffic, entries }: RunState,
): boolean => {
  if (how === 'removed' || lockNameOf(turns.of(hold).key)?.form !== 'lease-row') return false;
  const { process, from, exited } = turns.of(hold);
  if (
    !faults
      .disturbing(process, 'servers', from, at)
      .some(({ kind }) => effectsOf(kind).movesNodeClock)
  ) {
    return false;
  }
  const until = exited?.at ?? entries.end;
  const ofRivals = begin.contenders.flatMap((rival) =>
    rival === process ? [] : traffic.lockRequestsOf(rival, hold.enterAt, until),
  );
  const isTaken = ofRivals.some(({ changes }) => changes.some((change) => change.at < until));
  return entries.wereWatched && !isTaken && ofRivals.some(({ reply }) => reply && !reply.error);
};

const promotionSince = (
  { grant, enterAt }: Hold,
  until: Nanos,
  { servers }: RunState,
): string | undefined => {
  if (servers.isReplicatedQuorum || servers.areIndependent) return undefined;
  return servers.promotions.findLast(({ at }) => at > (grant?.okAt ?? enterAt) && at <= until)
    ?.node;
};

/** The deciding servers without the key, if that costs the lock. */
const lacking = (
  view: View['servers'],
  promoted: string | undefined,
  line: number,
  { servers, faults }: RunState,
): readonly string[] | undefined => {
  const where = (...presences: Presence[]): string[] =>
    [...view].flatMap(([node, presence]) => (presences.includes(presence) ? node : []));
  const without = where('gone', 'absent');
  if (servers.areIndependent) {
    return where('own', 'unknown').length < view.size / 2 ? without : undefined;
  }
  // A server that never had the key may just lag behind.
  if (servers.isReplicatedQuorum) {
    const gone = view.has(STORE) ? servers.nodes : where('gone');
    return where('own', ...(view.has(STORE) ? (['unknown'] as const) : [])).length === 0 &&
      gone.length > view.size / 2
      ? gone
      : undefined;
  }
  // The history does not say which server is the primary, so all of them must lack the key.
  if (promoted === undefined) {
    return where('own', 'unknown').length === 0 && without.length > 0 ? without : undefined;
  }
  // The old primary goes on granting until it learns of the promotion, unless the others have lost
  // it.
  const isApart = (node: string): boolean =>
    faults
      .between(line, line)
      .some(({ kind, nodes }) => effectsOf(kind).deposesPrimary && nodes.includes(node));
  return without.includes(promoted) && where('own').every(isApart) ? [promoted] : undefined;
};

type EntryEnd = Pick<Loss, 'at' | 'line' | 'how'>;

/** Undefined if the entry outlasted its watch. */
const endOf = (entry: Entry, { lock, faults }: RunState): EntryEnd | undefined => {
  const { ended, owner = '', from, to, created } = entry;
  const line = ended?.line ?? lastWrite(entry, to).line;
  const isClockMoved = faults.movedClockFor(ended?.by ?? owner, from, to);
  const storedEnd = storedEndOf(entry);
  if (!isClockMoved && storedEnd !== undefined && storedEnd <= to + (ended ? CLOCK_ERROR : 0)) {
    return { at: Math.min(storedEnd, to), line, how: 'lapsed' };
  }
  // A server may report an expiry long after it was due.
  if (expiryOf(entry) < to) return { at: expiryOf(entry), line, how: 'expired' };
  if (!ended) return undefined;
  const isOld = to - lastWrite(entry, to).earliestAt >= nearlyAll(lock.hiddenLease ?? NEVER);
  const isRemovedByAge =
    ended.by !== undefined &&
    !created.ephemeral &&
    (ended.what === 'expired' || (ended.by !== owner && isOld));
  if (isRemovedByAge && !isClockMoved && storedEnd === undefined) {
    return { at: to, line, how: 'lapsed' };
  }
  return { at: to, line, how: ended.what === 'expired' && !isRemovedByAge ? 'expired' : 'removed' };
};

const watchedViews = (hold: Hold, run: RunState): View[] => {
  const { turns, entries, servers } = run;
  const granted = grantedEntriesOf(hold, run);
  // The tap cannot name the author of every entry. If a snapshot shows the key after all known
  // entries had ended, the grant was another one.
  const isOtherGrant =
    hold.grant && granted.every(({ to }) => to < hold.enterAt) && lastSightingOf(hold);
  if (storesOf(granted).size < servers.grantsNeeded || isOtherGrant) return [];
  const turn = turns.of(hold);
  const until = turn.exited?.at ?? entries.end;
  const later = entries
    .ofTurn(turn, hold.enterAt, until)
    .filter((entry) => entry.from > hold.enterAt && !granted.includes(entry));
  const own = [...granted, ...later].map((entry) => ({ entry, end: endOf(entry, run) }));
  const promoted = promotionSince(hold, NEVER, run);

  const presenceOn = (store: string, { key, ended }: Entry, { at, line }: EntryEnd): Presence => {
    // A request may replace an entry.
    const hasBegun = (other: Entry): boolean =>
      granted.includes(other) ||
      other.from < at ||
      (ended?.request !== undefined && other.created.request === ended.request);
    const onStore = own.filter(({ entry }) => entry.node === store && hasBegun(entry));
    if (
      onStore.some(({ entry, end }) =>
        end ? end.at > at || (end.at === at && end.line > line) : entry.to >= at,
      )
    ) {
      return 'own';
    }
    // An independent server may still have an entry that outlasted its watch. A new primary may
    // have a copy.
    if (servers.areIndependent && onStore.some(({ end }) => !end)) return 'unknown';
    if (store === promoted && entries.copiesOn(store, key, at).length > 0) return 'unknown';
    return onStore.length > 0
      ? 'gone'
      : entries.watchedSince(store, at) === NEVER
        ? 'unreached'
        : 'absent';
  };
  return own
    .flatMap(({ entry, end }) =>
      end && end.at < until
        ? [
            {
              ...end,
              entry,
              servers: new Map(
                entries.stores.map((store) => [store, presenceOn(store, entry, end)]),
              ),
            },
          ]
        : [],
    )
    .toSorted((one, other) => one.line - other.line);
};

/**
 * A Redis that restarts or is promoted without a key reports no removal, but its watch shows that
 * the key is missing. A program with an events file needs this, since the test cannot send a rival
 * for its key.
 */
const takeoverViews = (hold: Hold, run: RunState): View[] => {
  const { begin, entries, servers } = run;
  if (!begin.work || begin.witness || !isRedis(begin) || hold.snapshots.length > 0) return [];
  const [granted] = grantedEntriesOf(hold, run);
  if (!granted) return [];
  const { key, owner } = granted;
  const presenceOn = (store: string, at: Nanos): Presence => {
    if (entries.watchedSince(store, at + RECORDING_LAG) > at) return 'unknown';
    const isOwn = entries
      .ofKey(key, at, at + RECORDING_LAG)
      .some((entry) => entry.node === store && entry.owner === owner);
    return isOwn || entries.copiesOn(store, key, at, at + RECORDING_LAG).length > 0
      ? 'own'
      : 'absent';
  };
  const restarts = entries.stores.map((store) => ({
    at: entries.watchedSince(store, hold.certainAt),
    line: hold.certainLine,
  }));
  return [...servers.promotions, ...restarts]
    .filter(({ at }) => at > hold.enterAt && at < hold.certainAt)
    .map(({ at, line }) => ({
      at,
      line,
      how: 'missing',
      servers: new Map(entries.stores.map((store) => [store, presenceOn(store, at)])),
    }));
};

const snapshotViews = (hold: Hold, { begin, holds, faults }: RunState): View[] => {
  const token = tokenOf(hold);
  if (token === undefined) return [];
  /** When each server was last seen with the token. */
  const seenAt = new Map<string, Nanos>();
  // Redis restarts without its keys, unless persistence is on.
  const hasRestarted = (node: string, from: Nanos, to: Nanos): boolean =>
    isRedis(begin) &&
    faults.all.some(
      ({ kind, nodes, healedAt }) =>
        effectsOf(kind).losesKeys && nodes.includes(node) && healedAt >= from && healedAt <= to,
    );
  return hold.snapshots.flatMap(({ nodes, from, at, line }) => {
    const servers = new Map<string, Presence>();
    for (const [node, key] of Object.entries(nodes)) {
      const lastSeenAt = seenAt.get(node);
      if (key !== null && 'error' in key) {
        servers.set(node, 'unknown');
      } else if (key?.value === token) {
        servers.set(node, 'own');
      } else if (lastSeenAt === undefined) {
        servers.set(node, 'absent');
      }
      // Some locks change their value, so a new one is the holder's too, unless a rival was granted
      // it.
      else {
        servers.set(
          node,
          !key || holds.isRivalToken(key.value, hold) || hasRestarted(node, lastSeenAt, at)
            ? 'gone'
            : 'unknown',
        );
      }
      if (servers.get(node) === 'own') seenAt.set(node, from);
    }
    // A missing token means nothing unless the lock is known to store its tokens.
    const isComparable = hold.grant ? holds.storesTokensSince <= line : seenAt.size > 0;
    return isComparable ? [{ at, line, how: 'missing' as const, servers }] : [];
  });
};

/** When a lease that only the lock knows ran out during this hold; otherwise `NEVER`. */
export const lapseOf = (hold: Hold, run: RunState): Nanos => {
  const loss = lossOf(hold, run);
  return loss?.how === 'lapsed' ? loss.at : NEVER;
};

/**
 * The latest end of a lease that no server shows, if the preflight has timed it and nothing renews
 * it; otherwise `NEVER`. A rival may enter much later, as when one of its abandoned requests takes
 * the lock first.
 */
export const timedExpiryOf = (
  { grant }: Hold,
  { lock: { evidence, session, renews }, turns }: RunState,
): Nanos =>
  grant && session !== undefined && evidence === 'unseen' && !renews && !turns.hasExtensions
    ? grant.okAt + session
    : NEVER;

/**
 * The loss of a granted lock that its holder had no reason to expect: its lease was running, and
 * the servers were free to grant it again.
 */
export const earlyLossOf = (hold: Hold, run: RunState): Loss | undefined => {
  const { grant, end, endLine } = hold;
  // A key with several holders, or one for each period, changes hands while a holder is inside.
  const loss = grant && run.lock.evidence === 'grants' ? lossOf(hold, run) : undefined;
  if (
    !grant ||
    !loss ||
    loss.how === 'lapsed' ||
    loss.without.length < Math.min(run.servers.grantsNeeded, run.entries.stores.length)
  ) {
    return undefined;
  }
  const isHeld =
    (end === 'open' || loss.line < endLine) && loss.at < (grant.releaseInvokedAt ?? NEVER);
  return isHeld &&
    loss.at + CLOCK_ERROR < leaseEndAt(grant, loss.at) &&
    !endedWithItsSession(hold, loss, run)
    ? loss
    : undefined;
};

/**
 * A lock without a ttl ends with its holder's session or connection. That is to be expected, unless
 * a fault had hit a server.
 */
const endedWithItsSession = (
  hold: Hold,
  { at, entry }: Loss,
  { faults, servers }: RunState,
): boolean => {
  const { contender, grant } = hold;
  if (!grant || grant.firstLeaseEnd < NEVER || grant.thefts.some((theft) => theft.at <= at)) {
    return false;
  }
  if (
    faults
      .disturbing(contender, 'servers', grant.invokedAt, at)
      .some(({ targets }) => targets.some((target) => servers.nodes.includes(target)))
  ) {
    return false;
  }
  const sighting = lastSightingOf(hold);
  const hasSession = entry
    ? entry.created.ephemeral === true && entry.ended?.by === undefined
    : sighting !== undefined && sighting.expiry === undefined;
  return (
    hasSession || faults.disturbing(processOf(contender), 'links', grant.invokedAt, at).length > 0
  );
};

/**
 * When a snapshot last showed the holder's unexpired key on a majority. A lock may renew its key
 * without reporting it. A key that is back after its loss does not count.
 */
export const lastSeenAlive = (hold: Hold, run: RunState): Nanos => {
  const lostAt = lossOf(hold, run)?.at ?? NEVER;
  const isAlive = (snapshot: Hold['snapshots'][number]): boolean =>
    2 * keysWith(snapshot, tokenOf(hold)).filter(({ pttl = 0 }) => pttl > 0).length >
    Object.keys(snapshot.nodes).length;
  return (
    (run.lock.lease !== undefined &&
      hold.snapshots.findLast((snapshot) => snapshot.from < lostAt && isAlive(snapshot))?.from) ||
    0
  );
};
