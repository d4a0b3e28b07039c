/**
 * Writes the first lines of the report of `check`. They say what was read in the user's logs
 * (lines, times, workers and locks), and which fields were taken for the worker and the lock. Much
 * of that is guessed, so the user must be able to see a wrong guess at once.
 */

import { list, plural } from '../../model/phrases.ts';
import { ADDED } from '../formats/log-record.ts';
import type { JudgedLogs, SomeNames } from '../overlaps/judge-logs.ts';
import type { LogReading } from '../reading/log-reading.ts';
import { hasEvents } from '../sources/log-source.ts';
import { isOfOneDay } from './log-findings.ts';

export interface LogOverview {
  /**
   * Short phrases about the logs, their times, the workers and the locks, such as `workers w1, w2`.
   */
  readonly parts: readonly string[];
  /** How each kind of log was read. */
  readonly readings: readonly string[];
}

const NAMES_SHOWN = 5;

export const overviewOf = (judged: JudgedLogs): LogOverview => {
  const { logs, span, calendar, workers, keys } = judged;
  const eventLines = logs.reduce((sum, log) => sum + log.matched, 0);
  const otherLines = Math.max(0, logs.reduce((sum, log) => sum + log.lines, 0) - eventLines);
  // Times of an `unknown` epoch, such as uptimes, are no times of day.
  const isTimed =
    span !== undefined &&
    logs.some(({ reading }) => reading.epoch !== undefined && reading.epoch !== 'unknown');
  const isOneDay = isOfOneDay(judged);
  const fractionDigits = 0;
  const times = isTimed
    ? span.map(
        (line) =>
          `${isOneDay ? '' : `${calendar.day(line)} `}${calendar.timeOfDay(line, fractionDigits)}`,
      )
    : [];
  return {
    parts: [
      `${plural(logs.length, 'log')}, ${plural(eventLines, 'line')} read as lock events, ${plural(otherLines, 'other')}${unreadInWords(logs)}`,
      ...(times.length > 0 ? [times.join(' to ')] : []),
      ...(eventLines > 0 ? [namesInWords('worker', workers), namesInWords('lock', keys)] : []),
    ],
    readings: [
      ...new Set(
        logs.flatMap(({ reading, matched }) => (matched > 0 ? readingsInWords(reading) : [])),
      ),
      ...(logs[0]?.reading.wording.passedOver ?? []).map(
        (name) =>
          `the lines of ${name} are not judged: --source ${name.includes(' ') ? `'${name}'` : name} judges them`,
      ),
    ],
  };
};

/** Mentions the lines that speak of a lock, but were not understood. */
const unreadInWords = (logs: JudgedLogs['logs']): string => {
  const count = logs.reduce((sum, { unread }) => sum + unread.count, 0);
  const first = logs.find(({ unread }) => unread.count > 0);
  return first
    ? ` (${count} of them about a lock, the first is ${first.name}:${first.unread.first})`
    : '';
};

/** Such as `workers w1, w2`. */
const namesInWords = (what: string, { first, count, isCut }: SomeNames): string => {
  const [only] = first;
  if (count <= 1) return only ? `${what} ${only}` : `one ${what}`;
  const names = first
    .slice(0, NAMES_SHOWN)
    .map((name) => name || 'one without a name')
    .join(', ');
  return count <= NAMES_SHOWN
    ? `${what}s ${names}`
    : `${isCut ? 'more than ' : ''}${plural(count, what)} (${names}, …)`;
};

/**
 * Such as `read as pino: the worker is hostname and the lock is key`. A log that two programs wrote
 * in different ways gets two lines.
 */
const readingsInWords = ({
  format,
  formatName,
  fieldMaps,
  fields,
  wording,
}: LogReading): string[] => {
  // Formats such as a Jepsen history have fixed fields, so nothing was guessed.
  if (format !== 'records') return [`read as ${formatName}`];
  const sources = wording.sources.filter(hasEvents).map(({ name }) => name);
  const what = sources.length > 0 ? `${list(sources)} (${formatName})` : formatName;
  return fieldMaps.map(({ change, key, who }, index) => {
    return `${index === 0 ? `read as ${what}` : 'and other lines'}: ${list([
      `the worker is ${who.length === 0 ? 'not named' : who.join(' plus ')}`,
      `the lock ${key === undefined ? 'has no name' : `is ${key}`}`,
      ...changeFieldInWords(change, fields),
    ])}`;
  });
};

/** Says what tells an acquire from a release, unless it is simply the sentence in each line. */
const changeFieldInWords = (change: string, fields: readonly string[]): string[] => {
  if (fields.includes(change)) return [`${change} says what happened`];
  return change === ADDED.asked.change ? ['your options say what happened'] : [];
};
