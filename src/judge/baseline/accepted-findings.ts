/**
 * The logic of the baseline of `test`, in which each entry accepts one finding about the data. An
 * entry's `routes` name the pairs of requests in which its finding may occur.
 */

import { standsFor } from '../../model/data-names.ts';
import { grouped } from '../../model/grouped.ts';
import { type AcceptedFinding, isSamePair, type Occurrence } from '../../model/occurrence.ts';
import type { DataFacts } from '../../model/test-facts.ts';
import type { BaselineChange } from './baseline.ts';

/** @param known from a baseline or an earlier test, which an earlier release may have written */
export const unknownColumns = (known: readonly string[], columns: readonly string[]): string[] =>
  columns.filter((name) => !known.some((stored) => standsFor(stored, name)));

export const entriesOfPair = (
  entries: readonly AcceptedFinding[],
  pair: string,
): AcceptedFinding[] =>
  entries.filter(({ routes }) => routes.some((route) => isSamePair(route, pair)));

interface Sought {
  readonly id?: string | undefined;
  readonly alias?: string | undefined;
  readonly pair: string;
  readonly columns: readonly string[];
}

/**
 * The entry that is about a finding, even if it lacks some of its pairs or columns.
 *
 * An earlier release wrote one entry for all findings with the same alias. And a finding gets
 * another id, but keeps its alias, when its handler begins to change a further column.
 */
export const entryAbout = (
  entries: readonly AcceptedFinding[],
  { id, alias = id, pair, columns }: Sought,
): AcceptedFinding | undefined => {
  const ofPair = entriesOfPair(entries, pair);
  const hasItsHarm = (entry: AcceptedFinding): boolean =>
    unknownColumns(entry.columns, columns).length === 0;
  return (
    entries.find(({ finding }) => finding === id) ??
    ofPair.find(({ finding }) => finding === alias) ??
    ofPair.find((entry) => entry.alias !== undefined && entry.alias === alias && hasItsHarm(entry))
  );
};

/**
 * The entries whose pairs have all been searched, without a sign of their finding. The id of the
 * finding tells which search could have found it: that for races, or that with faults.
 */
export const obsoleteFindings = (
  entries: readonly AcceptedFinding[],
  { occurrences = [], searched }: Pick<DataFacts, 'occurrences' | 'searched'> = {},
): AcceptedFinding[] =>
  entries.filter(({ finding, routes }) => {
    const pairs = searched?.[finding.startsWith('race') ? 'race' : 'fault'] ?? [];
    return (
      !occurrences.some((found) => entryAbout(entries, found)?.finding === finding) &&
      routes.every((route) => pairs.some((pair) => isSamePair(pair, route)))
    );
  });

/** A failure that was seen once may be anything, so no baseline accepts it. */
export const isAcceptable = ({ level }: Occurrence): boolean => level !== 'seen-once';

/** Adds the pairs and columns that the entry lacks. Its date changes only if it lacked any. */
const withOccurrences = (
  entry: AcceptedFinding,
  found: readonly Occurrence[],
  date: string,
): AcceptedFinding => {
  const pairs = [...new Set(found.map(({ pair }) => pair))];
  const routes = pairs.filter((pair) => entriesOfPair([entry], pair).length === 0).sort();
  const columns = unknownColumns(entry.columns, [
    ...new Set(found.flatMap((occurrence) => occurrence.columns)),
  ]).sort();
  if (routes.length + columns.length === 0) return entry;
  return {
    ...entry,
    routes: [...entry.routes, ...routes],
    columns: [...entry.columns, ...columns],
    date,
  };
};

/** One change for each entry, in their order, and then one for each new entry. */
export const findingChanges = (
  entries: readonly AcceptedFinding[],
  data: DataFacts | undefined,
  { date, reason }: Pick<AcceptedFinding, 'date' | 'reason'>,
): BaselineChange<AcceptedFinding>[] => {
  const found = grouped(
    (data?.occurrences ?? []).filter(isAcceptable),
    (one) => entryAbout(entries, one)?.finding ?? one.id,
  );
  const obsolete = obsoleteFindings(entries, data);
  const added = [...found]
    .filter(([id]) => !entries.some(({ finding }) => finding === id))
    .map(([finding, occurrences]) => {
      // The alias of a warning only names its routes, which other families of keys share.
      const { alias, level } = occurrences[0];
      const title = occurrences[0].breach.label?.title ?? '';
      return withOccurrences(
        {
          finding,
          ...(alias && level !== 'warning' && { alias }),
          title,
          ...(level === 'warning' && { level: 'warning' }),
          routes: [],
          columns: [],
          reason,
          date,
        },
        occurrences,
        date,
      );
    });
  return [
    ...entries.map((before) =>
      obsolete.includes(before)
        ? { before }
        : { before, after: withOccurrences(before, found.get(before.finding) ?? [], date) },
    ),
    ...added.map((after) => ({ after })),
  ];
};
