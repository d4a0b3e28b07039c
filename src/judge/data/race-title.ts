/** Says in a few words what a bug does to the data, from its difference and its marked queries. */

import {
  buildsOnStoredValue,
  isNamedIn,
  mayWrite,
  targetOf,
  touches,
} from '../../history/call-effects.ts';
import { hasSucceeded } from '../../history/call-queries.ts';
import type { Exchange } from '../../history/traffic.ts';
import { isKeyName } from '../../model/data-names.ts';
import { ALL_DIFFERENT } from '../../model/difference-cells.ts';
import type { FindingLabel } from '../../model/stored/breach.ts';
import type { Difference, DifferenceRow } from '../../model/stored/difference.ts';
import { preferring } from './conflict.ts';
import { dataOf } from './finding-id.ts';
import { acceptsTooMany, differingRowsOf, isTimestamp } from './harm.ts';

type Title = Omit<FindingLabel, 'id'>;

interface RaceFacts {
  readonly read?: Exchange | undefined;
  readonly write?: Exchange | undefined;
  /** The writes of the other request. */
  readonly ofRival: readonly Exchange[];
  /** The names of the two requests. Undefined if the test has a single `--load`. */
  readonly names?: readonly string[] | undefined;
}

/** Matches a cell that counts new rows, removed rows, or calls to the work address. */
const COUNT = /^(\d+) (new|removed|call)/;

const grave = (title: string): Title => ({ title, isGrave: true });

const nounOf = ({ write, ofRival }: RaceFacts): string =>
  [write, ...ofRival].some((query) => query?.traits.isOnDocuments) ? 'document' : 'row';

const lostUpdate = (what: string): Title => grave(`An update of ${what} is lost`);

const haveSameTarget = (query: Exchange | undefined, other: Exchange): boolean =>
  query !== undefined && targetOf(query) === targetOf(other);

const titleOfCount = ({ what, inTurn, atOnce }: DifferenceRow, facts: RaceFacts): Title => {
  const [, count, kind] = COUNT.exec(atOnce) ?? [];
  const hasMore = Number(count) > Number.parseInt(inTurn, 10);
  if (kind === 'call') return grave(`A call to the API is ${hasMore ? 'made too often' : 'lost'}`);
  const noun = nounOf(facts);
  const row = isKeyName(what) ? what : `A ${noun} of ${what}`;
  if (kind === 'removed')
    return grave(`${row} ${hasMore ? 'is wrongly deleted' : 'outlives its deletion'}`);
  if (!hasMore) return grave(`${row} is missing`);
  const isSecond =
    Number(count) > 1 &&
    facts.ofRival.some((write) => write.traits.verb === 'INSERT' && isNamedIn([what], write));
  if (isKeyName(what)) return grave(`${what} is wrongly written`);
  return grave(`${isSecond ? 'A second' : 'An extra'} ${noun} is inserted into ${what}`);
};

const replacesValue = (write: Exchange): boolean =>
  /^(?:UPDATE|[HMP]*SET(?:EX)?)$/.test(write.traits.verb) && !buildsOnStoredValue(write);

const titleOfColumn = ({ what, inTurn, atOnce }: DifferenceRow, facts: RaceFacts): Title => {
  const { read, write, ofRival } = facts;
  if (inTurn === ALL_DIFFERENT && atOnce !== inTurn)
    return grave(`Two ${nounOf(facts)}s get the same ${what}`);
  const isLost =
    write !== undefined &&
    read !== undefined &&
    touches(read, targetOf(write)) &&
    hasSucceeded(write) &&
    replacesValue(write) &&
    isNamedIn([what], write) &&
    ofRival.some((other) => haveSameTarget(write, other) && isNamedIn([what], other));
  return isLost ? lostUpdate(what) : { title: `${what} gets a wrong value` };
};

const isCount = ({ inTurn, atOnce }: DifferenceRow): boolean =>
  COUNT.test(inTurn) && COUNT.test(atOnce);

/**
 * Chooses the row of the difference that the title is about. It prefers what the marked write can
 * have spoiled, and then the table that was read. An UPDATE cannot spoil a count of rows.
 */
const mainRowOf = (rows: readonly DifferenceRow[], { read, write }: RaceFacts) =>
  rows.find(
    (row) =>
      write && isNamedIn([row.what], write) && !(isCount(row) && write.traits.verb === 'UPDATE'),
  ) ??
  rows.find(({ what }) => read && isNamedIn([what], read)) ??
  rows[0];

const rowsForTitle = (difference: Difference | undefined): readonly DifferenceRow[] =>
  preferring(differingRowsOf(difference), (row) => !isTimestamp(row, difference));

const doubleSuccessInWords = ([
  one = 'The request',
  other = one,
]: readonly string[] = []): string =>
  one === other ? `${one} succeeds twice` : `${[one, other].sort().join(' and ')} both succeed`;

/** Adds the affected data to `mistake`, the general title of a bug that needs a fault. */
export const titleUnderFault = (difference: Difference | undefined, mistake: string): Title => {
  const [row] = rowsForTitle(difference);
  const isOfData = row !== undefined && COUNT.exec(row.atOnce)?.[2] !== 'call';
  return { title: isOfData ? `${mistake}, and ${row.what} goes wrong` : mistake };
};

/** @param difference undefined if only an invariant was checked */
export const titleOfRace = (difference: Difference | undefined, facts: RaceFacts): Title => {
  const { write, names } = facts;
  if (!difference) {
    const table = write && mayWrite(write) && dataOf(write);
    return { title: `${table ? `A write to ${table}` : 'A race'} breaks your invariant` };
  }
  const row = mainRowOf(rowsForTitle(difference), facts);
  if (!row) return { title: doubleSuccessInWords(names) };
  if (acceptsTooMany(difference)) return grave(doubleSuccessInWords(names));
  if (difference.traits?.writtenBack?.includes(row.what)) return lostUpdate(row.what);
  return isCount(row) ? titleOfCount(row, facts) : titleOfColumn(row, facts);
};
