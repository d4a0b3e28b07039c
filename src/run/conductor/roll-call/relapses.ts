/**
 * Keeps watching an instance that works again, but may still fail because of the failover.
 *
 * - It has a connection to the former primary on which it has written. Only a failed command is
 *   proof, since a pool keeps its idle connections.
 * - It has an ephemeral key. A new leader of the servers starts the time of every session anew, so
 *   a key stays for a while even if its owner has given that session up.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import {
  isRejectedWrite,
  oldWritersOf,
  rejectedWritesOf,
} from '../../../history/failover/old-connections.ts';
import { longestSessionIn, sightingOfEphemeral } from '../../../history/failover/sessions.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';
import {
  LONGEST_AWAITED_SESSION,
  NEXT_WRITE_LIMIT,
  SERVER_DELAY,
  STEADY_WORK,
  TIME_TO_FOLLOW,
} from '../../../model/tolerances.ts';
import type { Roster } from './roster.ts';

const LOOK_INTERVAL: Millis = 250;

const hasRelapsed = (name: string, record: FailoverRecord, now: Nanos): boolean => {
  const comeback = record.comebacks.get(name);
  if (comeback?.provedAt === undefined) return false;
  const hasLostKey = comeback.parts.some(
    (part) =>
      part.kind === 'ephemeral' &&
      !record.hasState(name, part, comeback.routine) &&
      now - comeback.lastSeenAt(part.id) > STEADY_WORK,
  );
  const hasFailedSince = record.commandsOf(name, comeback.provedAt, now).some(isRejectedWrite);
  return hasLostKey || hasFailedSince || rejectedWritesOf(name, record, now).length > 0;
};

/**
 * Makes the instances idle again that had seemed to work, and have failed since.
 * @returns whether there are any
 */
export const noteRelapses = (roster: Roster, record: FailoverRecord, now: Nanos): boolean => {
  const instances = roster.alive.filter((name) => hasRelapsed(name, record, now));
  if (instances.length > 0) roster.record({ step: 'relapse', instances });
  return instances.length > 0;
};

const keepWorking = async (roster: Roster, record: FailoverRecord): Promise<void> => {
  for (const name of roster.alive) {
    if (record.comebacks.has(name)) await roster.askToWork(name, true);
  }
  await roster.wait(LOOK_INTERVAL);
};

/** When each key that an instance owes will have outlasted its session, and so must be renewed. */
const endOfSessions = (record: FailoverRecord): Nanos => {
  const { readyAt, comebacks, sessions, traffic } = record;
  const owed = [...comebacks.values()].flatMap(({ parts }) => parts.map(({ id }) => id));
  const ends = sessions.keys.flatMap(({ timeout = 0, ...keys }) =>
    owed.includes(sightingOfEphemeral(keys).id) && timeout <= LONGEST_AWAITED_SESSION
      ? Math.max(readyAt, keys.since) + millisToNanos(timeout) + SERVER_DELAY
      : [],
  );
  if (ends.length === 0) return 0;
  // An application may keep replacing its keys, so only their first successors are waited for.
  const latest = readyAt + 2 * millisToNanos(longestSessionIn(traffic)) + TIME_TO_FOLLOW;
  return Math.min(Math.max(...ends), latest);
};

/** Waits until the sessions from before the failover have either been renewed, or have expired. */
export const outlastSessions = async (
  roster: Roster,
  record: FailoverRecord,
  now: () => Nanos,
): Promise<void> => {
  let end = endOfSessions(record);
  while (now() < end) {
    roster.progress('waiting to see whether the sessions are renewed');
    await keepWorking(roster, record);
    noteRelapses(roster, record, now());
    // A key that has just expired counts as lost only a moment later.
    end = Math.max(end, endOfSessions(record) + STEADY_WORK);
  }
};

/** @returns whether an instance has turned out not to work */
export const awaitRelapse = async (
  roster: Roster,
  record: FailoverRecord,
  now: () => Nanos,
): Promise<boolean> => {
  while (!noteRelapses(roster, record, now())) {
    const writers = roster.alive.filter(
      (name) => record.comebacks.has(name) && oldWritersOf(name, record, now()).length > 0,
    );
    const isOver = now() >= record.readyAt + millisToNanos(NEXT_WRITE_LIMIT);
    if (writers.length === 0 || isOver) return false;
    roster.progress(`waiting for ${roster.inWords(writers)} to write again`);
    await keepWorking(roster, record);
  }
  return true;
};
