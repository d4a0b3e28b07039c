/**
 * Looks in the samples of a log for signs that its lines cannot be put in order: dates in a form
 * that we cannot parse, or several logs without times pasted into one file. In either case an
 * overlap of two lock holders could be invented or missed, so the verdict stays open.
 */
import { ADDED, type LogRecord, WORDS } from '../formats/log-record.ts';
import { type FieldMap, whoIn } from './field-map.ts';

const MONTH = '(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]{0,6}';
const CLOCK = '\\d\\d?:\\d\\d:\\d\\d';
/**
 * These count as dates only right before a time: `03-04`, `4 Mar`, `Mar04`, `3月4日`, `Wed`,
 * `260304`, or any digits that are joined to the time.
 */
const PARTIAL_DATES = [
  '\\d\\d?[-/.]\\d\\d?\\.?',
  `(?:\\d{1,4}\\W{0,2})?${MONTH}\\W{0,2}\\d{1,4}|\\d\\d?\\W{0,2}${MONTH}`,
  '\\d{1,4}(?:\\p{Lo} ?\\d\\d?){1,2}\\p{Lo}',
  '(?:Mon|Tues?|Wed(?:nes)?|Thu(?:rs)?|Fri|Sat(?:ur)?|Sun)(?:day)?',
  '(?:0[1-9]|[12]\\d|3[01])(?:0[1-9]|1[0-2])[0-3]\\d|0[1-9][0-3]\\d',
  '\\d{3,8}(?=[T_+@/-])',
];
/** A date such as `26/03/04`, `4-3-2026` or `04.03.26`. */
const FULL_DATE = '\\d{1,4}(?:-\\d\\d?-|/\\d\\d?/)\\d{1,4}|\\d\\d\\.\\d\\d\\.\\d{2,4}';
/** A date that is no part of a longer name or number, such as an IP address. */
const DATE = new RegExp(
  `(?<![\\w./-])(?:(?:${FULL_DATE})(?![\\d./-])|(?:${FULL_DATE}|${PARTIAL_DATES.join('|')})(?=[\\W_T]{1,3}${CLOCK}))`,
  'u',
);
/** A leading number that may stand for a time, such as `12.345` or `20260304-101502`. */
const COUNTER = /^\+?\d+[.:_T-]\d+[a-z]{0,2}$/i;

/**
 * The distinct texts that look like dates, in entries of which only the time of day was read. More
 * than one means that the entries may be from different days. The name of the file is left out of
 * the search.
 */
export const datesIn = (records: readonly LogRecord[]): string[] => [
  ...new Set(
    records.flatMap(
      ({ [ADDED.file]: _, ...record }) => DATE.exec(Object.values(record).join(' '))?.[0] ?? [],
    ),
  ),
];

/**
 * Whether entries without times come from several logs: each worker has its own heading, or a
 * leading number starts again.
 */
export const looksPasted = (records: readonly LogRecord[], fieldMap: FieldMap): boolean => {
  const countDistinct = (nameOf: (record: LogRecord) => string | undefined): number =>
    new Set(records.map(nameOf)).size;
  const headings = countDistinct((record) => record[ADDED.heading]);
  const workers = countDistinct((record) => whoIn(record, fieldMap));
  const pairs = countDistinct((record) => `${record[ADDED.heading]}\n${whoIn(record, fieldMap)}`);
  const isEachWorkerUnderOneHeading = pairs === workers;
  if (headings > 1 && isEachWorkerUnderOneHeading) return true;
  const [firstWordField = ''] = WORDS;
  const words = records.map((record) => record[firstWordField] ?? '');
  const firstWordNamesWorker = fieldMap.who.includes(firstWordField);
  if (firstWordNamesWorker || !words.every((word) => COUNTER.test(word))) return false;
  const leadingNumbers = words.map((word) => Number.parseFloat(word.replace(/[:_T-]/i, '.')));
  return leadingNumbers.some((number, index) => number < (leadingNumbers[index - 1] ?? number));
};
