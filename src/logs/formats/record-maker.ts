/**
 * Turns each entry of one log into a record. An entry may mix formats, such as a syslog prefix
 * before JSON whose message has `name=value` pairs, so the methods here call each other
 * recursively.
 *
 * The words around the statement are stored too, since one of them may name the worker or the lock.
 */
import { parseObject } from '../../history/parse-object.ts';
import type { LogTimes } from '../time/log-times.ts';
import { LONGEST_MESSAGE } from '../wording/field-values.ts';
import type { FindStatement, Span, Statement } from '../wording/statement.ts';
import { asSeen } from './line-reader.ts';
import { ADDED, type LogRecord, WORDS, WORDS_AFTER } from './log-record.ts';
import { splitPrefixes } from './prefixes.ts';

/** The usual names of a field that holds the message. */
const MESSAGE_FIELD =
  /(?:^|\.)[@_]?(?:msg|message|log|line|text|textpayload|body|event|content|raw)$/i;
/** A `name=value` pair, whose value may be quoted. */
const PAIR = /(?<![^\s[(,])([A-Za-z_@][\w.@-]*)=("(?:[^"\\]|\\.)*"|'[^']*'|[^\s,;)\]]+)/g;
const LEVEL =
  /^(?:trace|debug|info|information|notice|warn|warning|error|err|fatal|critical|severe|dbg|inf|wrn|[tdiwef])\b[/:|,-]*/i;
/** Brackets, quotes and punctuation at either end of a word. */
const AROUND_WORD = /^["'(<|{[\]-]+|(?<!["')>|}:,;-])["')>|}:,;-]+$/g;
/** `leaderelection.go:258]` is a place in the source code, and names no worker. */
const PLACE_IN_CODE = /\.(?:go|py|rb|rs|java|kt|scala|[cm]?[jt]s|cc?|cpp|cs|php):\d+/;
/** A worker's name after a label, as in `on node 3` or `(instance: a)`. */
const LABELLED_WORKER =
  /\b(?:worker|node|thread|instance|pid|process|host|pod|client)(?:[ _-]?id)?:? +["'#[]?([\w.@:-]*\w)/i;
/**
 * Matches the text between a statement and a time, if that is the time of the line itself. That is
 * so in `acquired lock orders at 10:15:02`, but not in `expires 10:15:32`.
 */
const BEFORE_OWN_TIME = /^\W*(?:(?:at|time)\W+)?$/i;
/** Matches text that ends with the name of a time field, such as `ts=`. */
const TIME_PAIR = /(?:^|[\s,[])(?:time|timestamp|ts|t|at|when)="?$/i;
const ENDS_WITH_TWO_WORDS = /[a-z] [a-z]+ $/i;
/** A weekday belongs to the date after it, and names no worker. */
const WEEKDAY = /\b(?:Mon|Tues?|Wed(?:nes)?|Thu(?:rs)?|Fri|Sat(?:ur)?|Sun)(?:day)?,? $/;
/** A cheap test before the search for a second time, which most lines do not have. */
const MAY_HAVE_TIME = /\d:\d\d|\d{10}/;
/** Objects that are nested deeper are ignored. */
const MAX_DEPTH = 6;

/**
 * Strips punctuation and a log level: `[worker-3]` becomes `worker-3`, and `app[811]:` becomes
 * `app[811]`.
 */
const cleanWord = (word: string): string => {
  const clean = word.replaceAll(AROUND_WORD, '').replace(LEVEL, '');
  return clean.endsWith(']') && !clean.includes('[') ? clean.slice(0, clean.indexOf(']')) : clean;
};

const wordsOf = (text: string): string[] => {
  const words: string[] = [];
  for (const word of text.split(/\s+/)) {
    const clean = word === '' || PLACE_IN_CODE.test(word) ? '' : cleanWord(word);
    if (clean !== '') words.push(clean);
  }
  return words;
};

const OBJECT_START = /(?:^|[\s:])(?=\{\s*["}])/;

/**
 * What may follow a JSON object. If the object is the whole line, only punctuation may, as in a
 * list. In a message, words may too, but no part of another object.
 */
const ALLOWED_AFTER_OBJECT = { line: /^[\s,;\]]*$/, message: /^[^{]*$/ };

/**
 * Finds a JSON object in a text, and returns it with the text before it. A trailing comma is
 * tolerated.
 */
const objectIn = (
  text: string,
  place: keyof typeof ALLOWED_AFTER_OBJECT,
): { readonly object: object; readonly before: string } | undefined => {
  const match = text.includes('{') ? OBJECT_START.exec(text) : null;
  if (!match) return undefined;
  const from = match.index + match[0].length;
  const to = text.lastIndexOf('}') + 1;
  if (!ALLOWED_AFTER_OBJECT[place].test(text.slice(to))) return undefined;
  const object =
    parseObject(text.slice(from, to)) ?? parseObject(text.slice(from, to).replace(/,\s*\}$/, '}'));
  return object && { object, before: text.slice(0, from) };
};

/** A message of a source is a statement even if it changes nothing. */
const hasStatement = (record: LogRecord): boolean =>
  record[ADDED.change] !== undefined || record[ADDED.source] !== undefined;

/**
 * Stores a list of plain values as one field, with commas. `ADDED.lists` remembers that this value
 * was a list, so that it can be split again. A list that has objects is ignored.
 */
const noteList = (items: readonly unknown[], path: string, record: LogRecord): void => {
  if (items.some((item) => typeof item === 'object')) return;
  record[path] = items.join(',');
  if (items.length > 1) record[ADDED.lists] = `${record[ADDED.lists] ?? ''}${record[path]}\n`;
};

/** Stores the message of the entry, unless a message nested in it was stored already. */
const noteText = (text: string, path: string, record: LogRecord): void => {
  if (text.trim() === '' || record[ADDED.text] !== undefined) return;
  record[ADDED.text] = text.trimEnd();
  if (path !== '') record[ADDED.textField] = path;
};

/**
 * Marks a time that stands before the statement and before all `name=value` pairs. No other field
 * can then be a better time for the entry.
 */
const noteLeadingTime = (
  time: Span | undefined,
  firstPairAt: number,
  headEnd: number,
  record: LogRecord,
): void => {
  if (time && time.from < firstPairAt && time.from <= headEnd) record[ADDED.leadingTime] = 'leads';
};

/**
 * `head` is the text before the statement. Stores its words, without the time, as `the 1st word`
 * and so on, and returns them.
 */
const noteHeadWords = (head: string, time: Span | undefined, record: LogRecord): string[] => {
  const words = wordsOf(
    time && time.from < head.length
      ? `${head.slice(0, time.from).replace(WEEKDAY, '')} ${head.slice(time.to)}`
      : head,
  );
  for (let at = 0; at < words.length && at < WORDS.length; at += 1) {
    record[WORDS[at] ?? ''] ??= words[at] ?? '';
  }
  return words;
};

export class RecordMaker {
  readonly #times: LogTimes;
  readonly #findStatement: FindStatement;
  /** A message that names no worker is attributed to the worker that its source named last. */
  readonly #lastWorkerOfSource = new Map<string, string>();

  constructor(times: LogTimes, find: FindStatement) {
    this.#times = times;
    this.#findStatement = find;
  }

  /** Makes the record of a parsed JSON object, or of a row of a table. */
  ofObject(value: object): LogRecord {
    const record: LogRecord = {};
    this.#collect(value, '', record, MAX_DEPTH);
    if (record[ADDED.text] !== undefined) return record;
    // No field has a usual name for a message, so the one with the most words is taken.
    const wordCount = (field: string): number => record[field]?.match(/[a-z] [a-z]/gi)?.length ?? 0;
    const [field] = Object.keys(record).toSorted((one, other) => wordCount(other) - wordCount(one));
    if (field !== undefined && wordCount(field) > 0) {
      this.#readLine(record[field] ?? '', record, field);
    }
    return record;
  }

  /** Makes the record of a line of text, which may be or contain a JSON object. */
  ofLine(line: string): LogRecord {
    if (line.startsWith('{')) {
      const whole = objectIn(line, 'line');
      return whole ? this.ofObject(whole.object) : { [ADDED.broken]: line };
    }
    const record: LogRecord = {};
    this.#readLine(line, record, '');
    return record;
  }

  /** Adds a value to the record. Nested fields get dotted names, such as `kubernetes.pod`. */
  #collect(value: unknown, path: string, record: LogRecord, depth: number): void {
    if (value === null || value === undefined) return;
    if (Array.isArray(value)) {
      noteList(value, path, record);
    } else if (typeof value !== 'object') {
      this.#collectScalar(value, path, record, depth);
    } else if (depth !== 0) {
      for (const [name, inner] of Object.entries(value)) {
        this.#collect(inner, path === '' ? name : `${path}.${name}`, record, depth - 1);
      }
    }
  }

  /** A string may itself be JSON, or be a message with more fields in it. */
  #collectScalar(value: unknown, path: string, record: LogRecord, depth: number): void {
    const text = asSeen(String(value));
    const inner = typeof value === 'string' && /^\s*\{/.test(text) ? parseObject(text) : undefined;
    if (inner) {
      this.#collect(inner, path, record, depth - 1);
    } else {
      record[path] = text;
      if (MESSAGE_FIELD.test(path)) this.#readLine(text, record, path);
    }
  }

  /**
   * Reads a line that may have the prefix of a log collector. `path` names the field that holds the
   * line, and is empty for a line of the file.
   */
  #readLine(line: string, record: LogRecord, path: string): void {
    const prefix = splitPrefixes(line);
    this.#readText(prefix?.rest ?? line, record, path);
    if (!prefix) return;
    if (prefix.names.length > 0) record[ADDED.prefix] ??= prefix.names.join('/');
    if (prefix.pid !== undefined) record['pid'] ??= prefix.pid;
    if (prefix.time === undefined) return;
    const ownTime = record[ADDED.time];
    // A time after words, as in `for run 2026-03-04T08:00:00Z`, is part of the message. The time of
    // the prefix is then the better one.
    if (
      ownTime === undefined ||
      ENDS_WITH_TWO_WORDS.test(prefix.rest.slice(0, Math.max(0, prefix.rest.indexOf(ownTime))))
    ) {
      record[ADDED.time] = prefix.time;
    }
  }

  /** Reads a message: its JSON object, its `name=value` pairs, its statement, time and words. */
  #readText(whole: string, record: LogRecord, path: string): void {
    const embedded = objectIn(whole, 'message');
    if (embedded) {
      this.#collect(embedded.object, path, record, MAX_DEPTH);
    } else if (whole.length > LONGEST_MESSAGE) {
      // The unread end is kept, so that the caller can warn if it mentions a lock. It starts 20
      // characters early, in case the limit cuts a word in two.
      record[ADDED.cut] = whole.slice(LONGEST_MESSAGE - 20);
    }
    const text = (embedded?.before ?? whole).slice(0, LONGEST_MESSAGE);
    const firstPairAt = text.includes('=') ? this.#readPairs(text, record) : text.length;
    noteText(text, path, record);
    // A message nested in the object or in a pair may have supplied the statement already.
    const statement = hasStatement(record) ? undefined : this.#findStatement(text);
    const isLineOfFile = path === '';
    // A time counts as the entry's own if it stands before `messageFrom`. Without a statement, a
    // field such as `msg` is all message, so the time must stand at its very start. Any other text
    // may have its time anywhere before the first pair.
    const isAllMessage = !embedded && !isLineOfFile;
    const messageFrom = statement?.from ?? (isAllMessage ? 1 : firstPairAt);
    const time = this.#ownTime(text, messageFrom, statement);
    // The head is the text before the statement, or else before the first pair.
    const headEnd = statement?.from ?? firstPairAt;
    if (time) this.#noteTimes(text, time, headEnd, record);
    if (isLineOfFile) noteLeadingTime(time, firstPairAt, headEnd, record);
    if (statement) {
      this.#noteStatement(statement, record);
      this.#noteWordsAround(statement, text, time, record);
    } else if (embedded || firstPairAt !== text.length) {
      // The statement may be in the object or in a pair, and the words before those may name the
      // worker.
      noteHeadWords(text.slice(0, headEnd), time, record);
    }
  }

  /**
   * A log shipper may put its own time before the program's, so the last time in the head is stored
   * too.
   */
  #noteTimes(text: string, time: Span, headEnd: number, record: LogRecord): void {
    record[ADDED.time] ??= text.slice(time.from, time.to);
    const innerTime = this.#lastTimeIn(text.slice(time.to, headEnd));
    if (innerTime) record[ADDED.innerTime] ??= innerTime;
  }

  #noteWordsAround(statement: Span, text: string, time: Span | undefined, record: LogRecord): void {
    const words = noteHeadWords(text.slice(0, statement.from), time, record);
    if (words.length > 0) record[ADDED.before] = words.at(-1) ?? '';
    const tailEnd = time && time.from >= statement.to ? time.from : undefined;
    this.#readTail(text, text.slice(statement.to, tailEnd), record);
  }

  /**
   * Stores the `name=value` pairs of a text. Returns where the first one begins, or else the length
   * of the text.
   */
  #readPairs(text: string, record: LogRecord): number {
    let first = text.length;
    for (const { 1: name = '', 2: value = '', index } of text.matchAll(PAIR)) {
      first = Math.min(first, index);
      const isNew = record[name] === undefined;
      record[name] ??= /^["']/.test(value)
        ? value.slice(1, -1).replaceAll('\\"', '"')
        : value.replace(/:$/, '');
      if (isNew && MESSAGE_FIELD.test(name)) this.#readText(record[name] ?? '', record, name);
    }
    return first;
  }

  /**
   * Finds the time at which the line was written. A time after `messageFrom` is usually part of the
   * message, such as an expiry, and counts only after `time=` or right after the statement.
   */
  #ownTime(text: string, messageFrom: number, statement: Span | undefined): Span | undefined {
    const time = this.#times.find(text);
    if (!time || time.from <= messageFrom + 1 || TIME_PAIR.test(text.slice(0, time.from))) {
      return time;
    }
    return statement &&
      time.from >= statement.to &&
      BEFORE_OWN_TIME.test(text.slice(statement.to, time.from))
      ? time
      : undefined;
  }

  #lastTimeIn(head: string): string | undefined {
    const time = MAY_HAVE_TIME.test(head) ? this.#times.find(head) : undefined;
    return time && (this.#lastTimeIn(head.slice(time.to)) ?? head.slice(time.from, time.to));
  }

  /** Fields such as `ifHeld` are flags, of which only the presence matters. */
  #noteStatement(statement: Statement, record: LogRecord): void {
    const { change, key, otherKey, wholeKey, source, slots } = statement;
    if (change) record[statement.isVague ? ADDED.vagueChange : ADDED.change] = change;
    if (statement.isIfHeld) record[ADDED.ifHeld] = 'if held';
    if (statement.hasFailed) record[ADDED.failed] = 'failed';
    if (statement.isLeading) record[ADDED.leading] = 'leading';
    if (statement.isKind) record[ADDED.kind] = 'kind';
    if (key !== undefined) record[ADDED.key] = key;
    if (otherKey !== undefined) record[ADDED.otherKey] = otherKey;
    if (wholeKey !== undefined) record[ADDED.wholeKey] = wholeKey;
    if (source === undefined) return;
    // `slots` has the values for the source's template, such as `node {who} takes over {key}`.
    const { who = this.#lastWorkerOfSource.get(source), ...fields } = slots ?? {};
    Object.assign(record, fields, { [ADDED.source]: source });
    if (who === undefined) return;
    record[ADDED.speaker] = who;
    this.#lastWorkerOfSource.set(source, who);
  }

  /**
   * Stores the names that may be the worker's, and the words of `tail`, which follows the
   * statement.
   */
  #readTail(text: string, tail: string, record: LogRecord): void {
    const labelled = LABELLED_WORKER.exec(text)?.[1];
    if (labelled !== undefined) record[ADDED.labelled] = labelled;
    if (tail === '') return;
    // `lock acquired by worker-2`. In the message of a source, the template names the worker
    // instead.
    const by =
      record[ADDED.source] === undefined
        ? /\bby\s+["'`[(]?([^\s"'`\]),;]+)/i.exec(tail)?.[1]
        : undefined;
    if (by !== undefined) record[ADDED.by] = by;
    const words = wordsOf(tail).filter((word) => !word.includes('='));
    for (let at = 0; at < words.length && at < WORDS_AFTER.length; at += 1) {
      record[WORDS_AFTER[at] ?? ''] = words[at] ?? '';
    }
  }
}
