/** Turns the entries of one log into records. */
import { parseObject } from '../../history/parse-object.ts';
import type { LogTimes } from '../time/log-times.ts';
import { LONGEST_MESSAGE } from '../wording/field-values.ts';
import type { FindStatement, Span, Statement } from '../wording/statement.ts';
import { asSeen } from './line-reader.ts';
import { ADDED, type LogRecord, WORDS, WORDS_AFTER } from './log-record.ts';
import { peeled } from './prefixes.ts';

const MESSAGE = /(?:^|\.)[@_]?(?:msg|message|log|line|text|textpayload|body|event|content|raw)$/i;
const PAIR = /(?<![^\s[(,])([A-Za-z_@][\w.@-]*)=("(?:[^"\\]|\\.)*"|'[^']*'|[^\s,;)\]]+)/g;
const LEVEL =
  /^(?:trace|debug|info|information|notice|warn|warning|error|err|fatal|critical|severe|dbg|inf|wrn|[tdiwef])\b[/:|,-]*/i;
const AROUND_WORD = /^["'(<|{[\]-]+|(?<!["')>|}:,;-])["')>|}:,;-]+$/g;
/** `leaderelection.go:258]` says where the program was, and not which copy of it. */
const PLACE_IN_CODE = /\.(?:go|py|rb|rs|java|kt|scala|[cm]?[jt]s|cc?|cpp|cs|php):\d+/;
const LABELLED =
  /\b(?:worker|node|thread|instance|pid|process|host|pod|client)(?:[ _-]?id)?:? +["'#[]?([\w.@:-]*\w)/i;
/** `acquired lock orders at 10:15:02` is the line's own time. `expires 10:15:32` is not. */
const BEFORE_OWN_TIME = /^\W*(?:(?:at|time)\W+)?$/i;
const TIME_PAIR = /(?:^|[\s,[])(?:time|timestamp|ts|t|at|when)="?$/i;
const AFTER_WORDS = /[a-z] [a-z]+ $/i;
/** It belongs to the date after it, and names no worker. */
const WEEKDAY = /\b(?:Mon|Tues?|Wed(?:nes)?|Thu(?:rs)?|Fri|Sat(?:ur)?|Sun)(?:day)?,? $/;
/** A quick look: most lines have only one time. */
const MAY_HAVE_TIME = /\d:\d\d|\d{10}/;
const DEPTH = 6;

/** `[worker-3]` is `worker-3`, and `app[811]:` is `app[811]`. */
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

const OBJECT = /(?:^|[\s:])(?=\{\s*["}])/;

/**
 * What may stand after an object: in a line a comma, as in a list, and in a message also words, but
 * no part of another object.
 */
const AFTER = { line: /^[\s,;\]]*$/, message: /^[^{]*$/ };

/** An object in JSON, with the text before it. */
const objectIn = (
  text: string,
  place: keyof typeof AFTER,
): { readonly object: object; readonly before: string } | undefined => {
  const match = text.includes('{') ? OBJECT.exec(text) : null;
  if (!match) return undefined;
  const from = match.index + match[0].length;
  const to = text.lastIndexOf('}') + 1;
  if (!AFTER[place].test(text.slice(to))) return undefined;
  const object =
    parseObject(text.slice(from, to)) ?? parseObject(text.slice(from, to).replace(/,\s*\}$/, '}'));
  return object && { object, before: text.slice(0, from) };
};

const hasStatement = (record: LogRecord): boolean =>
  record[ADDED.change] !== undefined || record[ADDED.source] !== undefined;

export class RecordMaker {
  readonly #times: LogTimes;
  readonly #find: FindStatement;
  /** By source: the worker that its messages named last. */
  readonly #speakers = new Map<string, string>();

  constructor(times: LogTimes, find: FindStatement) {
    this.#times = times;
    this.#find = find;
  }

  ofObject(value: object): LogRecord {
    const record: LogRecord = {};
    this.#collect(value, '', record, DEPTH);
    if (record[ADDED.text] !== undefined) return record;
    // No field has a usual name for a message, so the one with the most words is taken.
    const wordCount = (field: string): number => record[field]?.match(/[a-z] [a-z]/gi)?.length ?? 0;
    const [field] = Object.keys(record).toSorted((one, other) => wordCount(other) - wordCount(one));
    if (field !== undefined && wordCount(field) > 0) {
      this.#readLine(record[field] ?? '', record, field);
    }
    return record;
  }

  /** A line of text, which may have an object in JSON in it or after it. */
  ofLine(line: string): LogRecord {
    if (line.startsWith('{')) {
      const whole = objectIn(line, 'line');
      return whole ? this.ofObject(whole.object) : { [ADDED.broken]: line };
    }
    const record: LogRecord = {};
    this.#readLine(line, record, '');
    return record;
  }

  #collect(value: unknown, path: string, record: LogRecord, depth: number): void {
    if (value === null || value === undefined) return;
    if (typeof value === 'object') {
      if (Array.isArray(value) && value.every((one) => typeof one !== 'object')) {
        record[path] = value.join(',');
        if (value.length > 1) record[ADDED.lists] = `${record[ADDED.lists] ?? ''}${record[path]}\n`;
      }
      if (depth === 0 || Array.isArray(value)) return;
      for (const [name, inner] of Object.entries(value)) {
        this.#collect(inner, path === '' ? name : `${path}.${name}`, record, depth - 1);
      }
      return;
    }
    const text = asSeen(String(value));
    const inner = typeof value === 'string' && /^\s*\{/.test(text) ? parseObject(text) : undefined;
    if (inner) {
      this.#collect(inner, path, record, depth - 1);
    } else {
      record[path] = text;
      if (MESSAGE.test(path)) this.#readLine(text, record, path);
    }
  }

  /** `path`: of the field with this line. */
  #readLine(line: string, record: LogRecord, path: string): void {
    const prefix = peeled(line);
    this.#readText(prefix?.rest ?? line, record, path);
    if (!prefix) return;
    if (prefix.names.length > 0) record[ADDED.prefix] ??= prefix.names.join('/');
    if (prefix.pid !== undefined) record['pid'] ??= prefix.pid;
    if (prefix.time === undefined) return;
    const own = record[ADDED.time];
    // `for run 2026-03-04T08:00:00Z` is part of the message, wherever it stands.
    if (
      own === undefined ||
      AFTER_WORDS.test(prefix.rest.slice(0, Math.max(0, prefix.rest.indexOf(own))))
    ) {
      record[ADDED.time] = prefix.time;
    }
  }

  #readText(whole: string, record: LogRecord, path: string): void {
    const inner = objectIn(whole, 'message');
    if (inner) this.#collect(inner.object, path, record, DEPTH);
    const text = (inner?.before ?? whole).slice(0, LONGEST_MESSAGE);
    if (!inner && whole.length > LONGEST_MESSAGE) {
      record[ADDED.cut] = whole.slice(LONGEST_MESSAGE - 20);
    }
    const firstPair = text.includes('=') ? this.#readPairs(text, record) : text.length;
    if (text.trim() !== '' && record[ADDED.text] === undefined) {
      record[ADDED.text] = text.trimEnd();
      if (path !== '') record[ADDED.textField] = path;
    }
    const statement = hasStatement(record) ? undefined : this.#find(text);
    const time = this.#ownTime(
      text,
      statement?.from ?? (inner || path === '' ? firstPair : 1),
      statement,
    );
    if (time) record[ADDED.time] ??= text.slice(time.from, time.to);
    const innerTime = time && this.#lastTimeIn(text.slice(time.to, statement?.from ?? firstPair));
    if (innerTime) record[ADDED.innerTime] ??= innerTime;
    if (
      time &&
      path === '' &&
      time.from < firstPair &&
      time.from <= (statement?.from ?? time.from)
    ) {
      record[ADDED.leadingTime] = 'leads';
    }
    if (statement) this.#note(statement, record);
    else if (!inner && firstPair === text.length) return;
    const head = text.slice(0, statement?.from ?? firstPair);
    const words = wordsOf(
      time && time.from < head.length
        ? `${head.slice(0, time.from).replace(WEEKDAY, '')} ${head.slice(time.to)}`
        : head,
    );
    for (let at = 0; at < words.length && at < WORDS.length; at += 1) {
      record[WORDS[at] ?? ''] ??= words[at] ?? '';
    }
    if (!statement) return;
    if (words.length > 0) record[ADDED.before] = words.at(-1) ?? '';
    this.#readTail(
      text,
      text.slice(statement.to, time && time.from >= statement.to ? time.from : undefined),
      record,
    );
  }

  /** @returns where the first pair begins */
  #readPairs(text: string, record: LogRecord): number {
    let first = text.length;
    for (const { 1: name = '', 2: value = '', index } of text.matchAll(PAIR)) {
      first = Math.min(first, index);
      const isNew = record[name] === undefined;
      record[name] ??= /^["']/.test(value)
        ? value.slice(1, -1).replaceAll('\\"', '"')
        : value.replace(/:$/, '');
      if (isNew && MESSAGE.test(name)) this.#readText(record[name] ?? '', record, name);
    }
    return first;
  }

  /** A time after the beginning of the message belongs to it. */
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

  #note(statement: Statement, record: LogRecord): void {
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
    const { who = this.#speakers.get(source), ...fields } = slots ?? {};
    Object.assign(record, fields, { [ADDED.source]: source });
    if (who === undefined) return;
    record[ADDED.speaker] = who;
    this.#speakers.set(source, who);
  }

  #readTail(text: string, tail: string, record: LogRecord): void {
    const labelled = LABELLED.exec(text)?.[1];
    if (labelled !== undefined) record[ADDED.labelled] = labelled;
    if (tail === '') return;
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
