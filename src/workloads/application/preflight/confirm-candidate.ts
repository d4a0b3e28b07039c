/** Checks a candidate for an application's lock against the holds that did not have its key. */

import type { Entry } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { HeldTurn } from '../../../history/turn.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import { rivalQueriesFor } from './key-guards-work.ts';
import { type Candidate, keysByWorkOf } from './lock-candidates.ts';

/**
 * The share of holds that must agree. It is not all, since a bug may take the lock from some
 * holders before their work begins.
 */
export const AGREEING_SHARE = 0.75;

/**
 * Whether the hold began under the key of a dead holder, which its instance had asked for in vain.
 * That happens if the application works anyway after its acquire has timed out. The case of a
 * living holder is handled as an overlap.
 */
const ignoredRefusal = (hold: HeldTurn, { sightings }: Candidate, run: RunState): boolean => {
  const acquires = new Set(sightings.map(({ entry }) => entry.created.exchange?.shape));
  return sightings
    .filter(({ hold: { died }, entry }) => died && entry.from < hold.from && hold.from < entry.to)
    .some((sighting) =>
      rivalQueriesFor(
        sighting,
        Math.max(sighting.entry.from, hold.from - BUSY_DELAY),
        hold.from,
        run,
      ).some(({ by, shape }) => by === hold.process && acquires.has(shape)),
    );
};

/**
 * Whether enough holds had the candidate's key, and none contradicts it.
 *
 * For example, three holds of `report` had the key `mutex`, and a fourth did not. That confirms the
 * key, unless the fourth began while another instance had it, or took over from a dead holder. The
 * key has then evidently not decided who works.
 */
export const isConfirmed = (candidate: Candidate, run: RunState): boolean => {
  const { entries } = run;
  const { held } = run.turns;
  const serverKeyByWork = keysByWorkOf(candidate);
  const agreeing = new Set(candidate.sightings.map(({ hold }) => hold));
  // If different work has had the same key, that key must guard all work.
  const hasCommonKey = serverKeyByWork.size > 1 && new Set(serverKeyByWork.values()).size === 1;
  const [commonKey] = hasCommonKey ? serverKeyByWork.values() : [];
  // The holds without the key. Each lowers the share of agreeing holds, and a single one that
  // `contradicts` refutes the key. A hold that can say nothing about the key is left out.
  const holdsWithoutKey = held.flatMap((hold) => {
    const key = commonKey ?? serverKeyByWork.get(hold.key);
    const earlierHolds = held.filter(
      (other) => (commonKey !== undefined || other.key === hold.key) && other.from < hold.from,
    );
    const beganInOverlap = earlierHolds.some(
      (other) => other.key === hold.key && other.to > hold.from,
    );
    // A hold that began in an overlap, or despite a refusal, may show a bug of the real lock.
    if (key === undefined || agreeing.has(hold) || beganInOverlap) return [];
    if (ignoredRefusal(hold, candidate, run)) return [];
    // In a race, a rival overwrites the holder's entry before the work begins. The holder did take
    // the key, so this is no contradiction.
    const wasOverwritten = ({ owner, ended }: Entry): boolean =>
      owner === hold.process && ended?.what === 'overwritten';
    if (entries.ofKey(key, hold.from - BUSY_DELAY, hold.from).some(wasOverwritten)) {
      return [{ contradicts: false }];
    }
    const owners = entries.ofKey(key, hold.from).map(({ owner }) => owner);
    const isWatched = candidate.sightings.some(
      ({ entry }) => entries.watchedSince(entry.node, hold.from) < hold.from,
    );
    // The key may have been missed if its recording began late, or was restarted.
    if (!isWatched) return [];
    // Holds count against the key only after an earlier hold has had it.
    if (!earlierHolds.some((other) => agreeing.has(other))) return [];
    // An entry whose writer is not known may be the holder's.
    if (owners.includes(undefined)) return [];
    const followsDeadHolder = earlierHolds.at(-1)?.died !== undefined;
    return [{ contradicts: owners.length > 0 || followsDeadHolder }];
  });
  // One hold may agree by chance. It is enough only if there was no other hold, and the key is
  // named after its work.
  const fewestHolds = candidate.naming && held.length === 1 ? 1 : 2;
  const needed = Math.max(fewestHolds, AGREEING_SHARE * (agreeing.size + holdsWithoutKey.length));
  return agreeing.size >= needed && !holdsWithoutKey.some(({ contradicts }) => contradicts);
};
