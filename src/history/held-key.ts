/**
 * Connects a hold with the key that the holder had on the servers, so that the judge can tell when
 * its lease began, was renewed and ended. During a watch, the entries show that. At other times
 * there are only occasional readings of the key.
 */

import type { RunSubject } from '../model/run-subject.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { CLOCK_ERROR } from '../model/tolerances.ts';
import { type Entries, type Entry, earliestExpiryOf, expiryOf, renewalsOf } from './entries.ts';
import type { Hold } from './hold.ts';
import { isStored, keysWith } from './key-readings.ts';
import type { ServerState } from './server-state.ts';
import { NEVER } from './time-span.ts';

/** The parts of `RunState` that this file needs. */
interface KeyRecord {
  readonly subject: RunSubject;
  readonly entries: Entries;
  readonly servers: ServerState;
}

/**
 * The entries with which the servers granted this hold, even if they had ended before its `enter`.
 * Empty if the servers were not watched.
 */
export const grantedEntriesOf = (hold: Hold, { entries, subject }: KeyRecord): Entry[] => {
  const turn = hold.turn;
  const { earliestGrant, process, key, entered } = turn;
  // A change may be recorded late, but the query behind it never is. So an entry belongs to the
  // grant if its query was sent (`earliestAt`) before the holder entered.
  const entriesRequestedUntil = (moment: Nanos): Entry[] => {
    const until = Math.max(moment, turn.to);
    const ofKey = entries.ofKey(key, earliestGrant, until).filter(({ owner }) => owner === process);
    // Unless the turn has a known attempt (`asked`), the program may use another name for the key
    // than the servers do, such as `7` for `lock:job:7`. `ofTurn` also matches such names.
    const candidates =
      ofKey.length > 0 || turn.asked ? ofKey : entries.ofTurn(turn, entered.at, until);
    // An entry from before this attempt only counts if it still existed when the holder entered.
    const own = candidates.filter(
      ({ created, ended, to }) =>
        created.earliestAt <= moment &&
        (created.earliestAt >= earliestGrant || (ended?.earliestAt ?? to) >= entered.at),
    );
    const lastCreationLineByNode = new Map(own.map(({ node, created }) => [node, created.line]));
    // An attempt may try several times. Only its last try on each server counts.
    return own.filter(
      ({ node, ended }) => !ended || ended.line > (lastCreationLineByNode.get(node) ?? 0),
    );
  };
  const granted = entriesRequestedUntil(entered.at);
  // If the hold is known from the service's log, its time comes from the wall clock and may be a
  // little early. So if no entry was alive at that time, look a moment later.
  const isKnownFromLog = subject.witness === 'log';
  return isKnownFromLog && granted.every(({ to }) => to < entered.at)
    ? entriesRequestedUntil(entered.at + CLOCK_ERROR)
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

/**
 * `expiryOf` adds the time to live to the time at which the write was seen, which may be late. If
 * the server has reported the expiry (at `entry.to`), and the key can have expired by then, the
 * earlier of the two times counts.
 */
const endOfLease = (entry: Entry): Nanos =>
  entry.ended?.what === 'expired' && entry.to >= earliestExpiryOf(entry)
    ? Math.min(entry.to, expiryOf(entry))
    : expiryOf(entry);

/** Undefined if no watch saw the grant. */
export const leaseOf = (hold: Hold, run: KeyRecord): WatchedLease | undefined => {
  const granted = grantedEntriesOf(hold, run);
  if (granted.length === 0) return undefined;
  const renewals = granted.flatMap((entry) => {
    // A lock may set the expiry in a second query, as in SETNX and EXPIRE. That is not a renewal.
    const firstExpiry = [entry.created, ...entry.updates].find(({ ttl }) => ttl !== undefined);
    return renewalsOf(entry).flatMap((change) =>
      change !== firstExpiry && change.earliestAt > hold.enterAt ? change.at : [],
    );
  });
  return {
    grantedAt: Math.min(...granted.map(({ from }) => from)),
    end: Math.max(...granted.map(endOfLease)),
    renewals: renewals.toSorted((a, b) => a - b),
  };
};

/** The present end of a lease, as the watches show it. Undefined if its key has no expiry. */
export const watchedLeaseEndOf = (hold: Hold, run: KeyRecord): Nanos | undefined => {
  const openEntries = grantedEntriesOf(hold, run).filter(({ to }) => to === NEVER);
  const ends = new Map(openEntries.map((entry) => [entry.node, expiryOf(entry)]));
  // The lease lasts for as long as enough servers have the key. If three are needed, it ends with
  // the third latest expiry.
  const latestFirst = [...ends.values()].toSorted((a, b) => b - a);
  const end = latestFirst[run.servers.grantsNeeded - 1];
  return end === NEVER ? undefined : end;
};

/** The last renewal before this time that the lock confirmed, or a watch saw. */
export const lastRenewalOf = (hold: Hold, before: Nanos, run: KeyRecord): Nanos | undefined =>
  hold.grant?.extensions.findLast(({ confirmed, sentAt }) => confirmed && sentAt < before)
    ?.sentAt ?? leaseOf(hold, run)?.renewals.findLast((at) => at < before);

/**
 * The value of the holder's key. A program that takes its locks by itself has no recorded grant, so
 * the first value that a reading shows is assumed to be its own.
 */
export const tokenOf = ({ grant, readings }: Hold): string | undefined =>
  grant
    ? grant.token || undefined
    : readings.flatMap(({ nodes }) => Object.values(nodes)).find(isStored)?.value;

export interface KeySighting {
  readonly at: Nanos;
  /**
   * When the key was due to expire. Undefined for the key of a session, whose end no server
   * predicts.
   */
  readonly expiry: Nanos | undefined;
}

/** The last reading that showed the holder's key. */
export const lastSightingOf = (hold: Hold): KeySighting | undefined => {
  const token = tokenOf(hold);
  const reading = hold.readings.findLast((candidate) => keysWith(candidate, token).length > 0);
  if (!reading) return undefined;
  const pttl = keysWith(reading, token).findLast((key) => key.pttl !== undefined)?.pttl;
  if (pttl === undefined) return { at: reading.from, expiry: undefined };
  // A negative PTTL means that the key never expires.
  return { at: reading.from, expiry: pttl < 0 ? NEVER : reading.from + millisToNanos(pttl) };
};
