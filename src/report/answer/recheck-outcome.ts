/** Decides from the facts of a recheck whether its finding is fixed. */

import { unknownColumns } from '../../judge/decision/baseline-entries.ts';
import { interruptsCall } from '../../model/data.ts';
import { isSamePair } from '../../model/occurrence.ts';
import { list, plural } from '../../model/phrases.ts';
import { type RecheckOutcome, recheckedAmong } from '../../model/recheck.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import type { EarlierOccurrence, NamesByPair, Recheck } from '../../model/stored/recheck.ts';

export interface RecheckResult {
  readonly outcome: RecheckOutcome;
  /** The finding itself, perhaps under another id. */
  readonly remaining: readonly Occurrence[];
  /** What the earlier test has not found in these pairs. */
  readonly added: readonly Occurrence[];
  /** The other findings of the earlier test that still occur. */
  readonly known: readonly Occurrence[];
  /** Why the search may have missed the finding, as sentences. */
  readonly doubts: readonly string[];
}

const sharedColumns = (one: EarlierOccurrence, other: EarlierOccurrence): string[] =>
  one.columns.filter((name) => unknownColumns(other.columns, [name]).length === 0);

const isRace = ({ id }: EarlierOccurrence): boolean => id.startsWith('race');

/** The earlier occurrences that can be the same mistake as this one. */
const comparableTo = (found: Occurrence, earlier: readonly EarlierOccurrence[]) =>
  earlier.filter(
    (one) =>
      isSamePair(one.pair, found.pair) &&
      one.level === found.level &&
      isRace(one) === isRace(found),
  );

/**
 * An attempt at a fix changes the queries, and the id may change with them. So an unknown id is
 * judged by its harm.
 */
const kindOf = (found: Occurrence, { occurrences, others }: Recheck) => {
  const ids = [found.id, found.breach.label?.id];
  if (occurrences.some(({ id }) => ids.includes(id))) return 'remaining';
  const neighbours = comparableTo(found, others);
  if (neighbours.some(({ id }) => ids.includes(id))) return 'known';
  const hasKnownHarm = neighbours.some(
    ({ columns }) =>
      found.columns.length > 0 && unknownColumns(columns, found.columns).length === 0,
  );
  if (hasKnownHarm) return 'known';
  const own = comparableTo(found, occurrences);
  return own.some((earlier) => sharedColumns(found, earlier).length > 0) ? 'remaining' : 'added';
};

/** A race shows the harm of all mistakes of its pair at once, so one may hide behind another. */
const hiddenBehind = (known: readonly Occurrence[], recheck: Recheck): string[] =>
  known.flatMap((found) => {
    const forms = [
      found,
      ...comparableTo(found, recheck.others).filter(({ id }) => id === found.id),
    ];
    const columns = recheck.occurrences
      .filter(({ pair }) => found.level === 'bug' && isSamePair(pair, found.pair))
      .flatMap((earlier) => forms.flatMap((form) => sharedColumns(earlier, form)));
    if (columns.length === 0) return [];
    return `${found.id} still spoils ${list([...new Set(columns)])} in ${found.pair}, and may hide this finding. Fix that one too.`;
  });

/** A change that makes a request fail also removes its race, and that is no fix. */
const lostRequests = (recheck: Recheck, { recording }: DataFacts): string[] =>
  recheckedAmong(recheck, Object.keys(recheck.working ?? {})).flatMap((route) => {
    const [before = 0, now = 0] = [recheck, recording].map((facts) => facts?.working?.[route]);
    if (now >= before) return [];
    const why = recording?.leftOut.find((leftOut) => leftOut.route === route)?.why;
    return `${plural(before, 'request')} to ${route} changed data in the earlier test, and ${now || 'none'} did now${why ? ` (${why})` : ''}. If you meant that, run the whole test.`;
  });

const isListed = (byPair: NamesByPair | undefined, pair: string, column: string): boolean =>
  Object.entries(byPair ?? {})
    .flatMap(([name, names]) => (isSamePair(name, pair) ? names : []))
    .some((name) => name === column || column.startsWith(`${name}.`));

/**
 * A conditional UPDATE whose condition is always false has no race either. An upsert turns a changed
 * column into a new row, so any change of the whole table counts for its columns.
 */
const lostWrites = ({ occurrences, changed }: Recheck, { serial }: DataFacts): string[] =>
  occurrences.flatMap(({ pair, columns }) => {
    const lost = columns.filter(
      (column) => isListed(changed, pair, column) && !isListed(serial?.changed, pair, column),
    );
    if (lost.length === 0) return [];
    return `In ${pair}, the test no longer sees any change of ${list(lost)}, even with one request at a time. If you meant that, run the whole test.`;
  });

/** Without its check, a request does the same harm in every order, so no race differs from them. */
const lostChecks = ({ occurrences, changedTwice }: Recheck, { serial }: DataFacts): string[] =>
  occurrences.flatMap(({ pair, columns }) => {
    if (!Object.keys(changedTwice ?? {}).some((name) => isSamePair(name, pair))) return [];
    const doubled = columns.filter(
      (column) =>
        !isListed(changedTwice, pair, column) && isListed(serial?.changedTwice, pair, column),
    );
    if (doubled.length === 0) return [];
    return `In ${pair}, the second request now changes ${list(doubled)} even after the first has ended, which it did not before. A check or a unique index may be missing. If you meant that, run the whole test.`;
  });

const unsearchedPairs = ({ occurrences }: Recheck, { searched }: DataFacts): string[] =>
  occurrences
    .filter(
      ({ pair, fault }) =>
        !searched?.[fault ? 'fault' : 'race'].some((name) => isSamePair(name, pair)),
    )
    .map(({ pair }) => `The test could not try all of ${pair}.`);

/** If the fix has done away with the lock, a fault that takes a lock away needs no trial. */
const untriedFaults = ({ occurrences }: Recheck, { faults, showsNoLock }: DataFacts): string[] =>
  occurrences.flatMap(({ fault }) => {
    if (!fault) return [];
    const { trials = 0, skipped } = faults[fault] ?? {};
    const needsLock = !interruptsCall(fault) && fault !== 'pause' && fault !== 'delay';
    const isTried = trials > 0 && skipped === undefined;
    if (isTried || (needsLock && showsNoLock && fault in faults)) return [];
    return `The finding needs the fault "${fault}", which was not tried${skipped ? ` (${skipped})` : ''}.`;
  });

/** Faults are tried at a sample of the queries in any test, but no race may be left out. */
const racesLeftOut = ({ occurrences }: Recheck, { leftOut, recording }: DataFacts): string[] =>
  (leftOut && !occurrences.some(({ fault }) => fault)) || recording?.pairs.overLimit
    ? ['These requests have more races than a test tries.']
    : [];

/** @param isComplete false if the test has ended early, or has failures that it could not judge */
export const recheckResultOf = (
  recheck: Recheck,
  data: DataFacts = { requests: 0, faults: {} },
  isComplete = true,
): RecheckResult => {
  const proved = (data.occurrences ?? []).filter(({ level }) => level !== 'seen-once');
  const ofKind = (kind: ReturnType<typeof kindOf>): Occurrence[] =>
    proved.filter((found) => kindOf(found, recheck) === kind);
  const found = { remaining: ofKind('remaining'), added: ofKind('added'), known: ofKind('known') };
  if (found.remaining.length > 0) return { ...found, outcome: 'remains', doubts: [] };
  // A new bug ends the search of its pair, and has to be fixed in any case.
  const hasNewBug = found.added.some(({ level }) => level === 'bug');
  if (hasNewBug) return { ...found, outcome: 'replaced', doubts: [] };
  if (!isComplete) return { ...found, outcome: 'undecided', doubts: [] };
  // A lost request also leaves its pairs untried, so only the first kind of gap is named.
  const gaps = [lostRequests, untriedFaults, unsearchedPairs, lostWrites, lostChecks, racesLeftOut]
    .map((gapsOf) => gapsOf(recheck, data))
    .find(({ length }) => length > 0);
  const doubts = [...new Set(gaps ?? hiddenBehind(found.known, recheck))];
  if (doubts.length > 0) return { ...found, outcome: 'undecided', doubts };
  return { ...found, outcome: found.added.length > 0 ? 'replaced' : 'fixed', doubts };
};
