/**
 * Decides whether a holder lost its key on the servers during its hold, and when.
 *
 * The method is to collect views. A view says for one moment which servers have the holder's key.
 * There is one for the end of each entry, for each restart or promotion of a Redis, and for each
 * reading of the key. The key is lost in the first view in which the deciding servers lack it: a
 * majority of independent servers, a consensus cluster, or the primary.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import { processOf } from '../model/incarnation.ts';
import { lockNameOf } from '../model/postgres-lock.ts';
import type { ObservedKey } from '../model/stored/conductor-lines.ts';
import type { Nanos } from '../model/time.ts';
import { CLOCK_ERROR, nearlyAll, RECORDING_LAG } from '../model/tolerances.ts';
import {
  type Entry,
  expiryOf,
  lastWrite,
  STORE,
  storedEndOf,
  storesOf,
  wasTakenOver,
} from './entries.ts';
import { leaseEndAt } from './grant.ts';
import { grantedEntriesOf, lastSightingOf, tokenOf } from './held-key.ts';
import type { Hold } from './hold.ts';
import { keysWith } from './key-readings.ts';
import { isRedis } from './quorum.ts';
import type { RunState } from './run-state.ts';
import { type Moment, NEVER } from './time-span.ts';
import type { Change } from './traffic.ts';

export interface Loss extends Moment {
  /**
   * - `expired`: its time to live, or its session, ran out.
   * - `lapsed`: a lease that only the lock knows ran out, such as a time in its value.
   * - `removed`: a query or the server took it away. `entry.ended` says which.
   * - `missing`: a reading does not show it.
   */
  readonly how: 'expired' | 'lapsed' | 'removed' | 'missing';
  /** The entry whose end decided it. Absent if a reading showed the loss. */
  readonly entry?: Entry;
  /** The deciding servers that were seen without the key. */
  readonly without: readonly string[];
  /** The deciding server was promoted after the grant. */
  readonly promoted: boolean;
}

/**
 * Whether a server has the holder's key.
 * - `own`: it has the key.
 * - `gone`: it had the key, and no longer has it.
 * - `absent`: the key was never seen there.
 * - `unreached`: the server was not watched, and granted nothing.
 * - `unknown`: the history cannot tell.
 */
type Presence = 'own' | 'gone' | 'absent' | 'unreached' | 'unknown';

interface View extends Omit<Loss, 'without' | 'promoted'> {
  readonly servers: ReadonlyMap<string, Presence>;
}

/**
 * How the holder lost its key; undefined if it did not. The loss may precede the `enter`. A release
 * is not a loss, unless the holder was still inside.
 */
export const lossOf = (hold: Hold, run: RunState): Loss | undefined => {
  // The watch of PostgreSQL polls, so a reading may show an expiry a moment sooner. But only the
  // watch's view names the entry, so readings are sorted as if they came a little later.
  const isPostgresLock = (): boolean => lockNameOf(hold.key) !== undefined;
  const sortTimeOf = ({ at, entry }: View): Nanos =>
    !entry && isPostgresLock() ? at + RECORDING_LAG : at;
  const views = [
    ...watchedViews(hold, run),
    ...restartOrPromotionViews(hold, run),
    ...readingViews(hold, run),
  ].toSorted((a, b) => sortTimeOf(a) - sortTimeOf(b));
  for (const { servers, ...view } of views) {
    const promoted = promotionSince(hold, view.at, run);
    const without = decidingServersWithoutKey(servers, promoted, view.line, run);
    if (without && !isFalseExpiryByServerClock(hold, view, run)) {
      return { ...view, without, promoted: promoted !== undefined };
    }
  }
  return undefined;
};

/**
 * Whether a lease in a PostgreSQL row only seems to have ended, because a fault moved the server's
 * clock. The test reads the row's end by that clock, but the lock may use its clients' clocks. The
 * lease is taken as still running if other contenders ask for the lock, and none of them gets it.
 */
const isFalseExpiryByServerClock = (
  hold: Hold,
  { at, how }: Pick<Loss, 'at' | 'how'>,
  { begin, faults, traffic, entries }: RunState,
): boolean => {
  if (how === 'removed' || lockNameOf(hold.turn.key)?.form !== 'lease-row') return false;
  const { process, from, exited } = hold.turn;
  const wasClockMoved = faults
    .disturbing(process, 'servers', from, at)
    .some(({ kind }) => effectsOf(kind).movesNodeClock);
  if (!wasClockMoved) return false;
  const until = exited?.at ?? entries.end;
  const rivalQueries = begin.contenders.flatMap((rival) =>
    rival === process ? [] : traffic.lockQueriesOf(rival, hold.enterAt, until),
  );
  const wasTakenByRival = rivalQueries.some(({ changes }) =>
    changes.some((change) => change.at < until),
  );
  return (
    entries.wereWatched &&
    !wasTakenByRival &&
    rivalQueries.some(({ reply }) => reply && !reply.error)
  );
};

/** The server that was last promoted to primary between the grant and `until`, if any. */
const promotionSince = (
  { grant, enterAt }: Hold,
  until: Nanos,
  { servers }: RunState,
): string | undefined => {
  if (servers.isReplicatedQuorum || servers.areIndependent) return undefined;
  return servers.promotions.findLast(({ at }) => at > (grant?.okAt ?? enterAt) && at <= until)
    ?.node;
};

const serversIn = (view: View['servers'], presences: readonly Presence[]): string[] =>
  [...view].flatMap(([node, presence]) => (presences.includes(presence) ? node : []));

/**
 * The servers that have lost the key, in a cluster that replicates by majority, such as etcd.
 * Undefined if the holder may still have the lock.
 */
const clusterWithoutKey = (
  view: View['servers'],
  nodes: readonly string[],
): readonly string[] | undefined => {
  // Such a cluster may be watched as one store, under the name `STORE`, and not server by server.
  const isOneStore = view.has(STORE);
  // Only `gone` counts, since a server that never had the key may just lag behind.
  const gone = isOneStore ? nodes : serversIn(view, ['gone']);
  const mayHaveKey = serversIn(view, isOneStore ? ['own', 'unknown'] : ['own']);
  return mayHaveKey.length === 0 && gone.length > view.size / 2 ? gone : undefined;
};

/** The deciding servers that lack the key. Undefined if the holder may still have the lock. */
const decidingServersWithoutKey = (
  view: View['servers'],
  promoted: string | undefined,
  line: number,
  { servers, faults }: RunState,
): readonly string[] | undefined => {
  const without = serversIn(view, ['gone', 'absent']);
  // As in Redlock: the lock is lost once fewer than half of the servers may still have the key.
  if (servers.areIndependent) {
    return serversIn(view, ['own', 'unknown']).length < view.size / 2 ? without : undefined;
  }
  if (servers.isReplicatedQuorum) return clusterWithoutKey(view, servers.nodes);
  // What remains is a primary with replicas. Without a promotion, the history does not say which
  // server is the primary, so all of them must lack the key.
  if (promoted === undefined) {
    return serversIn(view, ['own', 'unknown']).length === 0 && without.length > 0
      ? without
      : undefined;
  }
  // The old primary goes on granting until it learns of the promotion. So its key still counts,
  // unless a fault has separated it from the other servers.
  const isDeposed = (node: string): boolean =>
    faults
      .between(line, line)
      .some(({ kind, nodes }) => effectsOf(kind).deposesPrimary && nodes.includes(node));
  return without.includes(promoted) && serversIn(view, ['own']).every(isDeposed)
    ? [promoted]
    : undefined;
};

type EntryEnd = Pick<Loss, 'at' | 'line' | 'how'>;

/**
 * Whether a query removed the entry because it was too old. That is how a lock enforces a lease
 * that the server does not know.
 */
const wasRemovedByAge = (entry: Entry, ended: Change, { lock }: RunState): boolean => {
  const { owner = '', to, created } = entry;
  // No query removed it, or it belongs to a session, which has no age limit.
  if (ended.by === undefined || created.ephemeral) return false;
  const isOld = to - lastWrite(entry, to).earliestAt >= nearlyAll(lock.hiddenLease ?? NEVER);
  return ended.what === 'expired' || (ended.by !== owner && isOld);
};

/** When and how the entry stopped protecting its owner. Undefined if it outlasted its watch. */
const endOf = (entry: Entry, run: RunState): EntryEnd | undefined => {
  const { ended, owner = '', from, to } = entry;
  const line = ended?.line ?? lastWrite(entry, to).line;
  const isClockMoved = run.faults.movedClockFor(ended?.by ?? owner, from, to);
  // An end that is stored in the value says nothing if a clock was moved.
  const storedEnd = storedEndOf(entry);
  if (!isClockMoved && storedEnd !== undefined && storedEnd <= to + (ended ? CLOCK_ERROR : 0)) {
    return { at: Math.min(storedEnd, to), line, how: 'lapsed' };
  }
  // A server may report an expiry long after it was due.
  if (expiryOf(entry) < to) return { at: expiryOf(entry), line, how: 'expired' };
  if (!ended) return undefined;
  if (wasRemovedByAge(entry, ended, run)) {
    // If the value names an end, this removal came too early, since a lapse would have been
    // returned above.
    const hasLapsed = !isClockMoved && storedEnd === undefined;
    return { at: to, line, how: hasLapsed ? 'lapsed' : 'removed' };
  }
  return { at: to, line, how: ended.what === 'expired' ? 'expired' : 'removed' };
};

/**
 * The proxy cannot name the author of every entry. If a reading shows the key after all known
 * entries had ended, the hold rests on a grant that is not among them. That is ruled out if the
 * watch knows the key for a rival's, since a program's token is only what the test has read.
 */
const restsOnUnknownEntry = (hold: Hold, granted: readonly Entry[], run: RunState): boolean => {
  const sighting = hold.grant && lastSightingOf(hold);
  if (!sighting || granted.some(({ to }) => to >= hold.enterAt)) return false;
  const { key, process } = hold.turn;
  const ofRivals = run.entries
    .ofKey(key, sighting.at, sighting.at)
    .filter(({ owner = process }) => owner !== process);
  return storesOf(ofRivals).size < run.servers.grantsNeeded;
};

/** One view for each of the holder's entries that ended before the hold did. */
const watchedViews = (hold: Hold, run: RunState): View[] => {
  const { entries, servers } = run;
  const granted = grantedEntriesOf(hold, run);
  // Entries on fewer servers than a grant needs prove no loss.
  if (storesOf(granted).size < servers.grantsNeeded) return [];
  if (restsOnUnknownEntry(hold, granted, run)) return [];
  const turn = hold.turn;
  const until = turn.exited?.at ?? entries.end;
  const later = entries
    .ofTurn(turn, hold.enterAt, until)
    .filter((entry) => entry.from > hold.enterAt && !granted.includes(entry));
  const own = [...granted, ...later].map((entry) => ({ entry, end: endOf(entry, run) }));
  const promoted = promotionSince(hold, NEVER, run);

  // Whether this server had the holder's key at the moment when the given entry ended.
  const presenceOn = (store: string, { key, ended }: Entry, { at, line }: EntryEnd): Presence => {
    // One query may end an entry and create its successor, which then counts as present.
    const hasBegun = (entry: Entry): boolean =>
      granted.includes(entry) ||
      entry.from < at ||
      (ended?.request !== undefined && entry.created.request === ended.request);
    const onStore = own.filter(({ entry }) => entry.node === store && hasBegun(entry));
    const isStillThere = onStore.some(({ entry, end }) =>
      end ? end.at > at || (end.at === at && end.line > line) : entry.to >= at,
    );
    if (isStillThere) return 'own';
    // An independent server may still have an entry that outlasted its watch. A new primary may
    // have a copy.
    if (servers.areIndependent && onStore.some(({ end }) => !end)) return 'unknown';
    if (store === promoted && entries.copiesOn(store, key, at).length > 0) return 'unknown';
    if (onStore.length > 0) return 'gone';
    return entries.watchedSince(store, at) === NEVER ? 'unreached' : 'absent';
  };
  const views: View[] = [];
  for (const { entry, end } of own) {
    if (end && end.at < until) {
      const presences = new Map(
        entries.stores.map((store) => [store, presenceOn(store, entry, end)]),
      );
      views.push({ ...end, entry, servers: presences });
    }
  }
  return views.toSorted((a, b) => a.line - b.line);
};

/**
 * One view for each restart or promotion of a Redis during the hold. Such a server reports no
 * removal of a key that it has lost, but its watch shows that the key is missing. This is needed
 * for a program that reports its holds in an events file, since the test cannot make another
 * contender ask for its key.
 */
const restartOrPromotionViews = (hold: Hold, run: RunState): View[] => {
  const { begin, subject, entries, servers } = run;
  // `witness` would name another source of the holds, such as a log.
  const usesEventsFile = subject.isSelfDriven && !subject.witness;
  if (!usesEventsFile || !isRedis(begin) || hold.readings.length > 0) return [];
  const [granted] = grantedEntriesOf(hold, run);
  if (!granted) return [];
  const { key, owner } = granted;
  const presenceOn = (store: string, at: Nanos): Presence => {
    const isWatched = entries.watchedSince(store, at + RECORDING_LAG) <= at;
    if (!isWatched) return 'unknown';
    const isOwn = entries
      .ofKey(key, at, at + RECORDING_LAG)
      .some((entry) => entry.node === store && entry.owner === owner);
    return isOwn || entries.copiesOn(store, key, at, at + RECORDING_LAG).length > 0
      ? 'own'
      : 'absent';
  };
  // A restart begins a new watch.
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

const readingViews = (hold: Hold, { begin, grants, faults, entries }: RunState): View[] => {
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
  const presenceOf = (node: string, key: ObservedKey, at: Nanos): Presence => {
    if (key !== null && 'error' in key) return 'unknown';
    if (key?.value === token) return 'own';
    // A lock may write another value to each server, and only a watch knows who wrote it.
    const isOwnEntry = (entry: Entry): boolean => entry.node === node && !!entry.created.exchange;
    if (key && entries.ofTurn(hold.turn, at).some(isOwnEntry)) return 'own';
    const lastSeenAt = seenAt.get(node);
    if (lastSeenAt === undefined) return 'absent';
    // Some locks change their value, so a new value may be the holder's too, unless a rival was
    // granted it.
    const owner = key && grants.withToken(hold.key, key.value)?.contender;
    const isGone =
      !key || (owner ?? hold.contender) !== hold.contender || hasRestarted(node, lastSeenAt, at);
    return isGone ? 'gone' : 'unknown';
  };
  return hold.readings.flatMap(({ nodes, from, at, line }) => {
    const servers = new Map<string, Presence>();
    for (const [node, key] of Object.entries(nodes)) {
      const presence = presenceOf(node, key, at);
      servers.set(node, presence);
      if (presence === 'own') seenAt.set(node, from);
    }
    // A missing token means nothing unless the lock is known to store its tokens.
    const isComparable = hold.grant ? grants.storesTokensSince <= line : seenAt.size > 0;
    return isComparable ? [{ at, line, how: 'missing' as const, servers }] : [];
  });
};

/** When a lease that only the lock knows ran out during this hold; otherwise `NEVER`. */
export const lapseOf = (hold: Hold, run: RunState): Nanos => {
  const loss = lossOf(hold, run);
  return loss?.how === 'lapsed' ? loss.at : NEVER;
};

/**
 * The latest end of a lease that no server shows (`unseen`), if the preflight has timed its length
 * (`session`) and nothing renews it; otherwise `NEVER`. The next `enter` would be a poor estimate:
 * a rival may enter much later, as when one of its abandoned queries takes the lock first.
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
  // Only the evidence `grants` means that the servers show a single holder. A key with several
  // holders, or one for each period, changes hands while a holder is inside.
  if (!grant || run.lock.evidence !== 'grants') return undefined;
  const loss = lossOf(hold, run);
  // The holder knows when its own hidden lease lapses.
  if (!loss || loss.how === 'lapsed') return undefined;
  const serversForNewGrant = Math.min(run.servers.grantsNeeded, run.entries.stores.length);
  if (loss.without.length < serversForNewGrant) return undefined;
  const wasStillHeld =
    (end === 'open' || loss.line < endLine) && loss.at < (grant.releaseInvokedAt ?? NEVER);
  if (!wasStillHeld) return undefined;
  const wasLeaseRunning = loss.at + CLOCK_ERROR < leaseEndAt(grant, loss.at);
  return wasLeaseRunning && !endedWithItsSession(hold, loss, run) ? loss : undefined;
};

/**
 * Whether the loss was the normal end of a session or a connection. That is how a lock without a
 * ttl ends. After a fault of a server, no loss counts as normal.
 */
const endedWithItsSession = (
  hold: Hold,
  { at, entry }: Loss,
  { faults, servers }: RunState,
): boolean => {
  const { contender, grant } = hold;
  // The loss is not normal if the lock has a ttl, or if another contender has stolen it.
  if (!grant || grant.firstLeaseEnd < NEVER || (entry && wasTakenOver(entry))) return false;
  const wasServerHit = faults
    .disturbing(contender, 'servers', grant.invokedAt, at)
    .some(({ targets }) => targets.some((target) => servers.nodes.includes(target)));
  if (wasServerHit) return false;
  // A session's entry is `ephemeral`, and ends without a query. In a reading, it has no expiry.
  const sighting = lastSightingOf(hold);
  const hasSession = entry
    ? entry.created.ephemeral === true && entry.ended?.by === undefined
    : sighting !== undefined && sighting.expiry === undefined;
  // A fault on the holder or its network links may have ended its connection.
  return (
    hasSession || faults.disturbing(processOf(contender), 'links', grant.invokedAt, at).length > 0
  );
};

/**
 * When a reading last showed the holder's unexpired key on a majority of the servers; 0 if none
 * did. This matters because a lock may renew its key without reporting it. A key that is back after
 * its loss does not count.
 */
export const lastSeenAlive = (hold: Hold, run: RunState): Nanos => {
  const lostAt = lossOf(hold, run)?.at ?? NEVER;
  const isAlive = (reading: Hold['readings'][number]): boolean =>
    2 * keysWith(reading, tokenOf(hold)).filter(({ pttl = 0 }) => pttl > 0).length >
    Object.keys(reading.nodes).length;
  if (run.lock.lease === undefined) return 0;
  return hold.readings.findLast((reading) => reading.from < lostAt && isAlive(reading))?.from ?? 0;
};
