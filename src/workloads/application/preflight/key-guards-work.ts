/**
 * Decides from the record of a preflight whether a key guards an application's work.
 *
 * It is not enough that an instance has a key while it works. A queue's worker may also have the
 * key of a clean-up task, or the record of its job. The work must wait for the key: while one
 * instance has it, its rival wants that work and does not do it. The preflight's experiments bring
 * this about, by killing a holder and by keeping one in its critical section.
 */

import type { Entry } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { HeldTurn } from '../../../history/turn.ts';
import { namesKey } from '../../../model/conversation.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { Nanos } from '../../../model/time.ts';
import { BACKOFF, RECORDING_LAG, ROUND_TRIP } from '../../../model/tolerances.ts';
import { FIRST_INSTANCE, SECOND_INSTANCE } from '../../lock/preflight/preflight-bed.ts';

export interface Sighting {
  readonly hold: HeldTurn;
  readonly entry: Entry;
}

/**
 * The word that each statement about this lock on PostgreSQL contains: the name of its table, or
 * `advisory`. Undefined for a key of another server.
 */
export const wordOfLock = (key: string): string | undefined => {
  const lock = lockNameOf(key);
  return (
    lock && ('table' in lock ? lock.table.replaceAll(/^.*\.|"/g, '').toLowerCase() : 'advisory')
  );
};

const rivalOf = ({ process }: HeldTurn): string =>
  process === FIRST_INSTANCE ? SECOND_INSTANCE : FIRST_INSTANCE;

/** The queries about the sighting's key that the holder's rival has sent in this time. */
export const rivalQueriesFor = (
  { hold, entry: { key } }: Sighting,
  from: Nanos,
  to: Nanos,
  { traffic }: RunState,
): Exchange[] => {
  const word = wordOfLock(key);
  return traffic
    .lockQueriesOf(rivalOf(hold), from, to)
    .filter((query) => (word ? query.shape.toLowerCase().includes(word) : namesKey(query, key)));
};

/**
 * Whether the query failed to get the key at once: it has changed nothing, has only joined the
 * queue, or was blocked until the key was free.
 */
const wasTurnedAway = ({ at, changes }: Exchange, key: string): boolean =>
  changes.every(
    (change) =>
      change.key !== key ||
      change.queued ||
      (change.what === 'created' && change.at - at > ROUND_TRIP),
  );

/**
 * The holder's last entry of the key. There may be several, because the key is listed anew whenever
 * the recording of its server restarts.
 */
const lastEntryOf = ({ hold, entry }: Sighting, { entries }: RunState): Entry =>
  entries
    .ofKey(entry.key, hold.from, hold.to)
    .findLast(({ owner }) => owner === undefined || owner === hold.process) ?? entry;

/** What the sightings of one form of key have in common. */
interface CandidateFacts {
  /** The holds that had such a key. */
  readonly holds: ReadonlySet<HeldTurn>;
  /** The shapes of the queries with which holders have taken it. */
  readonly acquires: ReadonlySet<string>;
  /** All work has had the same key, so that key must guard all work. */
  readonly isCommon: boolean;
}

/**
 * Whether the rival's work has waited for this sighting's key. In the plain case, c2 is refused
 * `lock:report` while c1 has it, and works only after it has got that key itself.
 */
const hasRivalWaited = (sighting: Sighting, candidate: CandidateFacts, run: RunState): boolean => {
  const { hold, entry } = sighting;
  const { ended, to: freedAt } = lastEntryOf(sighting, run);
  // A query that blocks may have been sent before the holder got the key.
  const futileQueries = rivalQueriesFor(sighting, entry.from - BACKOFF, freedAt, run).filter(
    (query) => (query.reply?.at ?? NEVER) > entry.from && wasTurnedAway(query, entry.key),
  );
  const wasRefused = futileQueries.some(({ shape }) => candidate.acquires.has(shape));
  const rivalsHold = run.turns.held.find(
    ({ process, key, from }) =>
      process !== hold.process && from > hold.from && (candidate.isCommon || key === hold.key),
  );
  // The rival never did this work. That shows a wait only if it was refused, and the key is still
  // taken.
  if (!rivalsHold) return wasRefused && !ended;
  const hasWorkedOnlyWithKey =
    candidate.holds.has(rivalsHold) && rivalsHold.from > freedAt - RECORDING_LAG;
  if (!hasWorkedOnlyWithKey) return false;
  if (wasRefused) return true;
  // A rival that simply writes over the key of unfinished work has not waited for that key. This is
  // how the record of a job passes from a dead worker to the next one.
  const wasFreedWithoutRival = ended !== undefined && ended.by !== rivalsHold.process;
  // The rival may have waited by reading the key, and tried to take it only once it was free.
  if (futileQueries.length > 0 && (wasFreedWithoutRival || hold.exited?.how === 'done'))
    return true;
  // A queue's worker asks for no key in particular. It gets the job of a dead worker only when that
  // worker's key has ended.
  return hold.died !== undefined && wasFreedWithoutRival && freedAt > hold.to - RECORDING_LAG;
};

/** Whether the work has waited for one of these keys, which have the same form. */
export const guardsWork = (sightings: readonly Sighting[], run: RunState): boolean => {
  const countDistinct = (names: readonly string[]): number => new Set(names).size;
  const candidate: CandidateFacts = {
    holds: new Set(sightings.map(({ hold }) => hold)),
    acquires: new Set(sightings.flatMap(({ entry }) => entry.created.exchange?.shape ?? [])),
    isCommon:
      countDistinct(sightings.map(({ entry }) => entry.key)) === 1 &&
      countDistinct(sightings.map(({ hold }) => hold.key)) > 1,
  };
  return sightings.some((sighting) => hasRivalWaited(sighting, candidate, run));
};
