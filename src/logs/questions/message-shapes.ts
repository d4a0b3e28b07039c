/**
 * Lists the distinct messages of logs, so that the user can pick those that mean that a lock was
 * acquired or released. Lines are grouped by their shape.
 */

import type { LogFile } from '../files/log-files.ts';
import { headingIn } from '../formats/headings.ts';
import { LogLines } from '../formats/log-lines.ts';
import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';
import { lockChangeIn } from '../reading/change-field.ts';
import { entryReader, hasPatterns } from '../reading/entries.ts';
import type { LogReading } from '../reading/log-reading.ts';
import { LogTimes } from '../time/log-times.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { isHint } from './hints.ts';

/** A word of a message, or the first values of a part that varies. */
export type MessagePart = string | ReadonlySet<string>;

export interface MessageShape {
  readonly parts: readonly MessagePart[];
  readonly count: number;
  /** The text of its first line. */
  readonly example: string;
  /** Set if the message is the whole value of this field. */
  readonly field?: string;
  /** The lock event, such as `enter`, that its lines are already read as, if any. */
  readonly change?: LoggedChange;
}

export interface Survey {
  readonly shapes: readonly MessageShape[];
  /**
   * Only the first `SURVEYED_LINES` of some log were looked at, or it has too many different
   * messages.
   */
  readonly isPartial: boolean;
}

export const SURVEYED_LINES = 100_000;
const MOST_SHAPES = 5_000;
const MOST_PARTS = 14;
const MOST_VALUES = 50;

const LEVEL =
  /^\W*(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL|CRITICAL|SEVERE|[DWE]|I(?=[,/:\]])|debug|info|warn|INF|WRN|ERR|DBG)\W*$/;
/** A word of letters, perhaps with punctuation around it. */
const WORD = /^["(]?\p{L}[\p{L}'-]*[.,:;!")]*$/u;
/** A separator, a thread, a logger or a place in the code. */
const IN_HEADER =
  /^[-:|>]+$|\]:$|^[^[]*\]$|^\[|^[\w$]+(?:[.:]+[\w$]+)+:$|^\w+(?:\.\w+){2,}$|\.\w+:\d+|^\w+=/;
/**
 * One part of a message: a quoted text, a run of Chinese characters, or anything else between
 * spaces.
 */
const PART = /"[^"\s]{1,200}"[.,:;]?|'[^']{1,200}'[.,:;]?|\p{Script=Han}+|[^\s\p{Script=Han}]+/gu;

/**
 * The words of the message itself, after the time, the level, the thread and the logger. It finds
 * the first two adjacent words of plain letters, or the first word that hints at a lock event, and
 * goes back from there to the end of the line's header.
 */
const messageWords = (text: string, time: string | undefined): string[] => {
  const timeFrom = time === undefined ? -1 : text.indexOf(time);
  const timeTo = timeFrom + (time?.length ?? 0);
  // The time belongs to the header if it stands near the start, and no prose precedes it. All up to
  // its end is then cut off.
  const isTimeInHeader =
    timeFrom !== -1 &&
    (timeFrom < 40 || timeTo < text.length / 2) &&
    !/[a-z] [a-z]+ /.test(text.slice(0, timeFrom));
  const words = text.slice(isTimeInHeader ? timeTo : 0).match(PART) ?? [];
  const isWord = (at: number): boolean =>
    WORD.test(words[at] ?? '') && !LEVEL.test(words[at] ?? '');
  const firstProseAt = words.findIndex(
    (word, at) => isWord(at) && isWord(at + 1) && !word.endsWith(':'),
  );
  const firstHintAt = words.findIndex((word, at) => isWord(at) && isHint(word));
  // The earlier of these two places lies in the message. If the line has neither, its last word
  // does.
  const [indexInMessage = words.findLastIndex((_, at) => isWord(at))] = [firstProseAt, firstHintAt]
    .filter((at) => at !== -1)
    .toSorted((one, other) => one - other);
  let first = Math.max(0, indexInMessage);
  while (
    first > 0 &&
    !IN_HEADER.test(words[first - 1] ?? '') &&
    !LEVEL.test(words[first - 1] ?? '')
  ) {
    first -= 1;
  }
  return words.slice(first, first + MOST_PARTS);
};

/**
 * Whether a word looks like a value, such as a number, a path or a quoted name. `state=acquired`
 * does not, since it says what happened.
 */
const isVariable = (word: string): boolean =>
  /[\d/@{}]/.test(word) ||
  (/=|^["'[<].*["'\]>][.,:;]?$/.test(word) && !isHint(word.replace(/^\w+=/, '')));

/** A shape that is still collecting lines. */
interface Draft extends Omit<MessageShape, 'parts' | 'count'> {
  readonly parts: (string | Set<string>)[];
  count: number;
}

/**
 * A text that is equal for shapes with the same fixed words. The part at the index `masked` counts
 * as variable.
 */
const groupKeyOf = (parts: readonly MessagePart[], masked = -1): string =>
  parts.map((part, at) => (typeof part === 'string' && at !== masked ? part : '\n')).join(' ');

/** Adds `count` lines with these parts to a draft. A part that differs becomes a set of values. */
const merge = (into: Draft, parts: readonly MessagePart[], count: number): void => {
  into.count += count;
  for (const [at, part] of parts.entries()) {
    const own = into.parts[at] ?? '';
    if (own === part) continue;
    const values = typeof own === 'string' ? new Set([own]) : own;
    for (const value of typeof part === 'string' ? [part] : part) {
      if (values.size < MOST_VALUES) values.add(value);
    }
    into.parts[at] = values;
  }
};

/**
 * Merges shapes that differ only in the part at this index, unless that part says what happened.
 * `Job import started` and `Job export started` become one message, but `Job started` and
 * `Job finished` stay two.
 */
const mergedAt = (drafts: readonly Draft[], at: number): Draft[] => {
  const groups = new Map<string, Draft>();
  for (const draft of drafts) {
    const part = draft.parts[at];
    const otherFixedWords = draft.parts.filter(
      (otherPart, place) => place !== at && typeof otherPart === 'string',
    );
    // Some other word must say what happened (a hint, such as `started`). Otherwise unrelated
    // messages would merge.
    const mayVary =
      part !== undefined &&
      (typeof part !== 'string' || !isHint(part)) &&
      otherFixedWords.some((otherPart) => isHint(String(otherPart)));
    const name = `${draft.change} ${draft.field} ${mayVary} ${groupKeyOf(draft.parts, mayVary ? at : -1)}`;
    const known = groups.get(name);
    if (known) merge(known, draft.parts, draft.count);
    else groups.set(name, draft);
  }
  return [...groups.values()];
};

const EVENT_FIELD = /(?:^|\.)(?:event|action|op|operation|type|status|state|phase|role)$/i;

/** The message of an entry, and the values of fields that name an event. */
const messagesOf = (record: LogRecord): { readonly text: string; readonly field?: string }[] => {
  const text = record[ADDED.text];
  const textField = record[ADDED.textField];
  const events = Object.entries(record).flatMap(([field, value]) =>
    !isAdded(field) &&
    field !== textField &&
    EVENT_FIELD.test(field) &&
    WORD.test(value.replaceAll(/[._]/g, ''))
      ? { text: value, field }
      : [],
  );
  return text === undefined
    ? events
    : [
        {
          text,
          ...(textField !== undefined && record[textField] === text && { field: textField }),
        },
        ...events,
      ];
};

class ShapeCounter {
  readonly drafts = new Map<string, Draft>();
  /** Whether a shape was dropped because there were too many. */
  hasOverflowed = false;

  see(record: LogRecord, { fieldMaps }: LogReading): void {
    const change = fieldMaps
      .map((fieldMap) => lockChangeIn(record, fieldMap))
      .find((found) => found !== undefined);
    for (const { text, field } of messagesOf(record)) this.#count(record, text, field, change);
  }

  #count(
    record: LogRecord,
    text: string,
    field: string | undefined,
    change: LoggedChange | undefined,
  ): void {
    // The lines of a stack trace are indented.
    const words = /^\s+at /.test(text) ? [] : messageWords(text, record[ADDED.time]);
    const parts = words.map((word) => (isVariable(word) ? new Set([word]) : word));
    const hasFixedWord = parts.some((part) => typeof part === 'string' && /\p{L}/u.test(part));
    if (!hasFixedWord) return;
    // A line such as `==> node-1 <==` separates pasted logs, and is no message.
    const followsEmptyLine = false;
    const isHeading =
      record[ADDED.textField] === undefined && headingIn(text, followsEmptyLine) !== undefined;
    if (isHeading) return;
    const groupKey = `${change} ${groupKeyOf(parts)}`;
    const known = this.drafts.get(groupKey);
    if (known) {
      merge(known, parts, 1);
    } else if (this.drafts.size >= MOST_SHAPES) {
      this.hasOverflowed = true;
    } else {
      const isWholeField = field !== undefined && words.join(' ') === text;
      this.drafts.set(groupKey, {
        parts,
        count: 1,
        example: text,
        ...(isWholeField && { field }),
        ...(change && { change }),
      });
    }
  }
}

/**
 * Counts the messages in about the first `SURVEYED_LINES` of a log. Resolves to whether it has
 * more.
 */
const surveyLog = async (
  file: LogFile,
  reading: LogReading,
  counter: ShapeCounter,
): Promise<boolean> => {
  const { layout, wording } = reading;
  // The reader normally skips lines without words about locks. This `mayBePlain` lets every line
  // through.
  const reader = entryReader(
    file,
    { layout, wording, times: new LogTimes(), mayBePlain: /\S/ },
    (record) => counter.see(record, reading),
  );
  let count = 0;
  const lines = new LogLines(
    file.name,
    (...line) => {
      count += 1;
      reader.see(...line);
    },
    hasPatterns(wording),
  );
  let hasMore = false;
  for await (const chunk of file.open()) {
    hasMore = count >= SURVEYED_LINES;
    if (hasMore) break;
    lines.push(chunk);
  }
  lines.end();
  reader.end?.();
  return hasMore;
};

export const surveyMessages = async (
  files: readonly LogFile[],
  readings: readonly LogReading[],
): Promise<Survey> => {
  const counter = new ShapeCounter();
  let hasUnreadLines = false;
  for (const [log, file] of files.entries()) {
    const reading = readings[log];
    // Other formats, such as a Jepsen history, have no free-text messages.
    if (reading?.format !== 'records') continue;
    if (await surveyLog(file, reading, counter)) hasUnreadLines = true;
  }
  let shapes = [...counter.drafts.values()];
  for (let at = 0; at < MOST_PARTS; at += 1) shapes = mergedAt(shapes, at);
  return { shapes, isPartial: hasUnreadLines || counter.hasOverflowed };
};
