/** Works out how a baseline changes if the user accepts some problems. */

import { counts, worstHarm } from '../../model/harm.ts';
import type { BaselineEntry, Problem, Sighting } from '../../model/problem.ts';
import { entryFor, isAbout, isAcceptable, isIn, unknownColumns } from './baseline-entries.ts';

export type Acceptance = Pick<BaselineEntry, 'date' | 'reason'>;

/** The sightings that an entry can and need accept. A warning may fail a stricter test. */
export const worthAccepting = (sightings: readonly Sighting[]): Sighting[] =>
  sightings.filter((one) => isAcceptable(one) && (counts(one.harm) || one.harm === 'warning'));

const widened = (
  entry: BaselineEntry,
  { where, harm, columns }: Sighting,
  { date, reason }: Acceptance,
): BaselineEntry => {
  const further = unknownColumns(entry.columns, columns).sort();
  return {
    ...entry,
    ...(entry.harm && { harm: worstHarm([entry.harm, harm]) }),
    ...(!isIn(entry, where) && { in: [...entry.in, where] }),
    ...(further.length > 0 && { columns: [...(entry.columns ?? []), ...further] }),
    reason: reason || entry.reason,
    date,
  };
};

const newEntry = ({ id, alias, title }: Problem, { harm, run }: Sighting): BaselineEntry => ({
  problem: id,
  ...(alias && { alias }),
  title,
  harm,
  ...(run && { lock: run.lock }),
  in: [],
  columns: [],
  reason: '',
  date: '',
});

/**
 * Returns the entries in their order, and then the new ones. An unchanged entry is the same object.
 * @param problems each with its sightings that are not accepted yet
 */
export const withAccepted = (
  entries: readonly BaselineEntry[],
  problems: readonly (Problem & { readonly remaining: readonly Sighting[] })[],
  acceptance: Acceptance,
): BaselineEntry[] => {
  const all = [...entries];
  for (const problem of problems) {
    for (const sighting of worthAccepting(problem.remaining)) {
      // A symptom gets an entry of its own, since the next test may show it without its cause.
      const own = { ...problem, id: sighting.symptom ?? problem.id };
      const known = all.find((entry) => entry.problem && isAbout(entry, own, sighting));
      const entry = widened(known ?? newEntry(own, sighting), sighting, acceptance);
      all[known ? all.indexOf(known) : all.length] = entry;
    }
  }
  return all;
};

/** Gives this reason to the entries that already accept these problems. */
export const withNewReason = (
  entries: readonly BaselineEntry[],
  problems: readonly Problem[],
  acceptance: Acceptance,
): BaselineEntry[] => {
  const accepting = problems.flatMap((problem) =>
    problem.sightings.flatMap((sighting) => {
      const entry = entryFor(problem, sighting, entries);
      return entry && isAbout(entry, problem, sighting) ? [entry] : [];
    }),
  );
  return entries.map((entry) =>
    accepting.includes(entry) && entry.reason !== acceptance.reason
      ? { ...entry, ...acceptance }
      : entry,
  );
};
