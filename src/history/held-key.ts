/**
 * The key on which a hold rests: its entries where the servers are watched, and its sightings in
 * snapshots.
 */

import type { Begin } from '../model/event.ts';
import { type Nanos, nanos } from '../model/time.ts';
import { CLOCK_ERROR } from '../model/tolerances.ts';
import { type Entries, type Entry, earliestExpiryOf, expiryOf, renewalsOf } from './entries.ts';
import type { Hold } from './grant.ts';
import type { ServerState } from './server-state.ts';
import { isStored, keysWith } from './snapshots.ts';
import { NEVER } from './time-span.ts';
import type { Turns } from './turns.ts';

/** The parts of the record that tie a hold to its key. */
interface KeyRecord {
  readonly begin: Begin;
  readonly turns: Turns;
  readonly entries: Entries;
  readonly servers: ServerState;
}

/**
 * The entries with which the servers granted this hold, even if they had ended before its `enter`.
 * Empty without a watch.
 */
export const grantedEntriesOf = (hold: Hold, { turns, entries, begin }: KeyRecord): Entry[] => {
  const turn = turns.of(hold);
  const { earliestGrant, process, key, entered } = turn;
  // A change may be written late, and the request behind it never is. So a grant is an entry whose
  // request was sent before the `enter`.
  const sentBy = (moment: Nanos): Entry[] => {
    const until = Math.max(moment, turn.to);
    const ofKey = entries.ofKey(key, earliestGrant, until).filter(({ owner }) => owner === process);
    const own = (
      ofKey.length > 0 || turn.asked ? ofKey : entries.ofTurn(turn, entered.at, until)
    ).filter(
      ({ created, ended, to }) =>
        created.earliestAt <= moment &&
        (created.earliestAt >= earliestGrant || (ended?.earliestAt ?? to) >= entered.at),
    );
    const lastCreation = new Map(own.map(({ node, created }) => [node, created.line]));
    // An attempt may try several times. Only its last try on each server counts.
    return own.filter(({ node, ended }) => !ended || ended.line > (lastCreation.get(node) ?? 0));
  };
  const granted = sentBy(entered.at);
  // A log dates its lines by the wall clock.
  return begin.witness === 'log' && granted.every(({ to }) => to < entered.at)
    ? sentBy(entered.at + CLOCK_ERROR)
    : granted;
};

/** A hold's lease as the watches show it. */
export interface WatchedLease {
  readonly grantedAt: Nanos;
  /** When its time to live runs out, after its last renewal. */
  readonly end: Nanos;
  /** When its holder renewed it. */
  readonly renewals: readonly Nanos[];
}

/** An expiry that the server has reported is more exact than the time at which a write was seen. */
const endOfLease = (entry: Entry): Nanos =>
  entry.ended?.what === 'expired' && entry.to >= earliestExpiryOf(entry)
    ? Math.min(entry.to, expiryOf(entry))
    : expiryOf(entry);

/** Undefined if no watch saw the grant. */
export const leaseOf = (hold: Hold, run: KeyRecord): WatchedLease | undefined => {
  const granted = grantedEntriesOf(hold, run);
  if (granted.length === 0) return undefined;
  const renewals = granted.flatMap((entry) => {
    // The second request of a grant may give the key its first expiry.
    const firstExpiry = [entry.created, ...entry.updates].find(({ ttl }) => ttl !== undefined);
    return renewalsOf(entry).flatMap((change) =>
      change !== firstExpiry && change.earliestAt > hold.enterAt ? change.at : [],
    );
  });
  return {
    grantedAt: Math.min(...granted.map(({ from }) => from)),
    end: Math.max(...granted.map(endOfLease)),
    renewals: renewals.toSorted((one, other) => one - other),
  };
};

/**
 * The end of a lease whose holder has given its key a new value; otherwise undefined. A contender
 * follows its lease by the value of its grant, so only the watches see these renewals.
 */
export const rewrittenLeaseEndOf = (hold: Hold, run: KeyRecord): Nanos | undefined => {
  const kept = grantedEntriesOf(hold, run).filter(({ to }) => to === NEVER);
  if (!kept.some(({ isRewritten }) => isRewritten)) return undefined;
  const ends = new Map(kept.map((entry) => [entry.node, expiryOf(entry)]));
  const end = [...ends.values()].toSorted((one, other) => other - one)[
    run.servers.grantsNeeded - 1
  ];
  return end === NEVER ? undefined : end;
};

/** The last renewal before this time that the lock confirmed, or a watch saw. */
export const lastRenewalOf = (hold: Hold, before: Nanos, run: KeyRecord): Nanos | undefined =>
  hold.grant?.extensions.findLast(({ confirmed, sentAt }) => confirmed && sentAt < before)
    ?.sentAt ?? leaseOf(hold, run)?.renewals.findLast((at) => at < before);

/**
 * The value of the holder's key. A self-driven program reports none, so the first value that a
 * snapshot shows is taken for its own.
 */
export const tokenOf = ({ grant, snapshots }: Hold): string | undefined =>
  grant
    ? grant.token || undefined
    : snapshots.flatMap(({ nodes }) => Object.values(nodes)).find(isStored)?.value;

export interface KeySighting {
  readonly at: Nanos;
  /**
   * When the key was due to expire. Undefined for the key of a session, whose end no server
   * predicts.
   */
  readonly expiry: Nanos | undefined;
}

/** The last snapshot that showed the holder's key. */
export const lastSightingOf = (hold: Hold): KeySighting | undefined => {
  const token = tokenOf(hold);
  const snapshot = hold.snapshots.findLast((one) => keysWith(one, token).length > 0);
  if (!snapshot) return undefined;
  const pttl = keysWith(snapshot, token).findLast((key) => key.pttl !== undefined)?.pttl;
  return {
    at: snapshot.from,
    expiry: pttl === undefined ? undefined : pttl < 0 ? NEVER : snapshot.from + nanos(pttl),
  };
};
