/** Finds the entry of the baseline that accepts a sighting of a problem. */

import { byHarm } from '../../model/harm.ts';
import { covers, fullNameOf, scenarioIn } from '../../model/name-tree.ts';
import { isSamePair } from '../../model/occurrence.ts';
import type { BaselineEntry, Problem, Sighting } from '../../model/problem.ts';

/** No baseline accepts a lack of time or an error, since those hide what was not tested. */
export const isAcceptable = ({ harm }: Sighting): boolean =>
  harm !== 'cut-short' && harm !== 'error' && harm !== 'none';

const isSameName = (one: string, other: string): boolean =>
  one.toLowerCase() === other.toLowerCase();

export const isSamePlace = (one: string, other: string): boolean =>
  / with /i.test(one)
    ? isSamePair(one, other)
    : isSameName(fullNameOf(one) ?? one, fullNameOf(other) ?? other);

export const isIn = (entry: BaselineEntry, where: string): boolean =>
  entry.in.some((place) => isSamePlace(place, where) || covers(place, where));

/** The group of a run depends on its servers, so only `where` decides whether a group includes it. */
const namesScenario = (entry: BaselineEntry, scenario: string): boolean =>
  entry.in.some((place) => isSameName(scenarioIn(place) ?? place, scenario));

export const unknownColumns = (
  known: readonly string[] | undefined,
  columns: readonly string[] = [],
): string[] => columns.filter((name) => !known?.some((stored) => isSameName(stored, name)));

/** The name of a built-in lock has no case, whereas `Worker.py` and `worker.py` differ. */
const isSameLock = (written: string, lock: string): boolean =>
  /^[a-z\d-]+$/.test(lock) ? isSameName(written, lock) : written === lock;

export const isOfLock = (
  { lock, topology }: BaselineEntry,
  run: { readonly lock: string; readonly topology: string } | undefined,
): boolean =>
  (lock === undefined || (run !== undefined && isSameLock(lock, run.lock))) &&
  (topology === undefined || (run !== undefined && isSameName(topology, run.topology)));

const hasOutcomes = ({ outcomes: accepted = [] }: BaselineEntry, { run }: Sighting): boolean =>
  run !== undefined &&
  run.outcomes.length > 0 &&
  run.outcomes.every((found) =>
    accepted.some((words) => found === words || found.startsWith(`${words}:`)),
  );

/** Whether the entry is about this problem, even if the problem has got worse. */
export const isAbout = (
  entry: BaselineEntry,
  { id, alias }: Problem,
  sighting: Sighting,
): boolean => {
  if (!isOfLock(entry, sighting.run)) return false;
  if (entry.problem === undefined) return hasOutcomes(entry, sighting);
  return [id, alias, sighting.symptom].includes(entry.problem) || entry.alias === id;
};

/** Undefined if the problem is new, or has got worse. */
export const entryFor = (
  problem: Problem,
  sighting: Sighting,
  entries: readonly BaselineEntry[],
): BaselineEntry | undefined => {
  const { where, run, harm, columns } = sighting;
  const accepts = (entry: BaselineEntry): boolean =>
    isAbout(entry, problem, sighting) &&
    (isIn(entry, where) ||
      // Chance decides in which scenarios a lock's mistake shows, so its cause alone identifies it.
      (run?.isMistakeOfLock === true && entry.problem !== undefined) ||
      (run !== undefined && namesScenario(entry, run.scenario))) &&
    byHarm(entry.harm ?? harm, harm) <= 0 &&
    unknownColumns(entry.columns, columns).length === 0;
  // Whoever has accepted what a lock showed in one test must not be failed by chance in the next.
  const isOfSameLock = (entry: BaselineEntry): boolean =>
    entry.lock !== undefined && isOfLock(entry, run);
  return entries.find(accepts) ?? (run?.isOccasional ? entries.find(isOfSameLock) : undefined);
};

interface Sought {
  readonly id?: string | undefined;
  readonly alias?: string | undefined;
  readonly pair: string;
  readonly columns: readonly string[];
}

/**
 * The entry that is about a finding in the data, even if it lacks some of its pairs or columns. A
 * finding gets another id, but keeps its alias, when its handler begins to change a further column.
 */
export const entryAbout = (
  entries: readonly BaselineEntry[],
  { id, alias = id, pair, columns }: Sought,
): BaselineEntry | undefined => {
  const ofPair = entries.filter((entry) => isIn(entry, pair));
  const hasItsHarm = (entry: BaselineEntry): boolean =>
    unknownColumns(entry.columns, columns).length === 0;
  return (
    entries.find(({ problem }) => problem !== undefined && problem === id) ??
    ofPair.find(({ problem }) => problem !== undefined && problem === alias) ??
    ofPair.find((entry) => entry.alias !== undefined && entry.alias === alias && hasItsHarm(entry))
  );
};
