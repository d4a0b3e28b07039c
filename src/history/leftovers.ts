/**
 * Finds the leftovers of a run: the entries that stayed on a server after the turn that had needed
 * them was over. The check `residue` reports them, and the duty "let go" looks for their causes.
 */

import { hasOneHolder } from '../model/contract.ts';
import type { Nanos } from '../model/time.ts';
import { CLEANUP_TIME } from '../model/tolerances.ts';
import { type Entry, expiryOf, renewalsOf, storedEndOf } from './entries.ts';
import type { RunState } from './run-state.ts';
import { NEVER, type TimeSpan } from './time-span.ts';
import type { Turn } from './turn.ts';

/** It lasts from the end of its last turn to the last time at which it certainly was there. */
export interface Leftover extends TimeSpan {
  readonly entry: Entry;
  /** The turns that have written or used the entry. If its owner is unknown, all that may have. */
  readonly turns: readonly Turn[];
}

/** A contender may begin its next turn while it is still inside. */
const endOf = ({ to, hold }: Turn): Nanos =>
  hold?.end === 'open' ? NEVER : Math.max(to, hold?.endAt ?? 0);

const turnsBehind = (entry: Entry, { turns, begin }: RunState): Turn[] => {
  const { owner, key, created, from, to } = entry;
  if (owner === undefined) {
    // Nobody can release a key that a dead contender has set, so it may be of any age.
    return begin.contenders.flatMap((process) =>
      turns
        .ofOwner({ owner: process, key }, 0, from)
        .filter((turn, index, all) => turn.died ?? index === all.length - 1),
    );
  }
  // Without a watch, a turn may have written the entry before any reading that shows it.
  const writes = created.exchange ? renewalsOf(entry) : entry.updates;
  const writtenAt = [created, ...writes].map(({ earliestAt }) => earliestAt);
  const users = turns
    .ofOwner(entry, created.earliestAt, to)
    .filter(
      (turn) =>
        (turn.entered?.at ?? NEVER) <= to ||
        writtenAt.some((at) => turn.from <= at && at <= turn.to),
    );
  // A client may send a query of a turn after it has given that turn up.
  return users.length > 0 ? users : turns.ofOwner(entry, 0, created.earliestAt).slice(-1);
};

/** Call it after the last line. Some locks keep their key on purpose, and have no leftovers. */
export const leftoversIn = (run: RunState): Leftover[] => {
  const { begin, contract, entries } = run;
  const keepsKey = begin.staysWhenFree || contract.oncePer || !hasOneHolder(contract);
  if (keepsKey || !run.hasLockInEntries) return [];
  return entries.all.flatMap((entry) => {
    // An entry of an unknown owner was there for some time before it was first seen.
    const createdAt = entry.owner === undefined ? 0 : entry.from;
    if (entry.to - createdAt <= CLEANUP_TIME) return [];
    const turns = turnsBehind(entry, run);
    // The others go on asking after such a death, and are not the ones that have left the key.
    const dead = turns.filter(({ died }) => died);
    const suspects = entry.owner === undefined && dead.length > 0 ? dead : turns;
    const from = suspects.reduce((latest, turn) => Math.max(latest, endOf(turn)), createdAt);
    const to = Math.min(
      entry.ended?.earliestAt ?? entry.seenUntil ?? entry.to,
      expiryOf(entry),
      storedEndOf(entry) ?? NEVER,
    );
    return turns.length > 0 && to - from > CLEANUP_TIME
      ? [{ entry, turns: suspects, from, to }]
      : [];
  });
};
