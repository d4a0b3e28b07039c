/**
 * Applies the options with which the user says how to read a log. `--enter` and `--exit` describe
 * the messages that a worker logs when it gets a lock and gives it up, and `--holds` a message that
 * only the holder logs. `--who` and `--key` say where the names of the worker and the lock are.
 *
 * What the options find in an entry is written into its record, under the names in `ADDED.asked`.
 */
import { UsageError } from '../../model/errors.ts';
import { asSeen } from '../formats/line-reader.ts';
import { matchOf } from '../formats/log-lines.ts';
import { ADDED, type LogRecord } from '../formats/log-record.ts';
import { changeInField, isVague } from '../wording/field-values.ts';
import type { FindStatement, Span } from '../wording/statement.ts';
import {
  escapePattern,
  isTemplate,
  slotValue,
  templatePattern,
  withAnySpaces,
} from '../wording/template.ts';

type Messages = string | readonly string[];

/**
 * The options as they were typed. A kind of message for which no option is given is recognised as
 * usual.
 */
export interface AskedOptions {
  /** `event=acquired`, a template, or a regular expression. */
  readonly enter?: Messages;
  readonly exit?: Messages;
  readonly holds?: Messages;
  /** The name of a field, or a pattern with a group. */
  readonly who?: string;
  readonly key?: string;
}

export const ASKED_CHANGES = ['enter', 'exit', 'holds'] as const;
export type AskedChange = (typeof ASKED_CHANGES)[number];
/**
 * The named groups or slots of a message's pattern that are used, as in `--enter 'BEGIN {key}'`.
 */
const GROUP_NAMES = ['who', 'key', 'time'] as const;

export const namesMessages = (asked: AskedOptions): boolean =>
  ASKED_CHANGES.some((change) => asked[change] !== undefined);

/** One value of `--enter`, `--exit` or `--holds`, ready to be matched. */
interface Matcher {
  readonly change: AskedChange;
  /** As on the command line. */
  readonly option: string;
  readonly pattern: RegExp;
  readonly isTemplate: boolean;
  /** Set if the value has the form `event=acquired`. */
  readonly field?: { readonly name: string; readonly value: string };
}

/** Where a matcher matched in an entry, and what its named groups captured. */
interface Match extends Span {
  readonly matcher: Matcher;
  readonly groups: Readonly<Record<string, string | undefined>>;
}

export class AskedLines {
  readonly #asked: AskedOptions;
  readonly #matchers: readonly Matcher[];
  /** Whether the lock's name comes from a `{key}` in some message, and not from `--key`. */
  readonly #hasKeySlot: boolean;
  /** For each of `--who` and `--key` that is given, a function that finds that name in an entry. */
  readonly #nameFinders: readonly (readonly [
    'who' | 'key',
    (record: LogRecord, text: string) => string | undefined,
  ])[];

  /** @throws UsageError for a pattern that cannot be read */
  constructor(asked: AskedOptions) {
    this.#asked = asked;
    // Text that was pasted from a log may have colour codes and invisible characters, which are
    // removed from the log's lines too.
    this.#matchers = ASKED_CHANGES.flatMap((change) =>
      [asked[change] ?? []].flat().map((typed) => matcherOf(change, asSeen(typed))),
    );
    this.#hasKeySlot =
      asked.key === undefined &&
      this.#matchers.some(({ pattern }) => pattern.source.includes('(?<key>'));
    this.#nameFinders = (['who', 'key'] as const).flatMap((name) => {
      const typed = asked[name];
      return typed === undefined ? [] : [[name, fieldOrPattern(name, asSeen(typed))] as const];
    });
  }

  /** Finds the part of a message that one of the patterns matches. */
  readonly spanIn: FindStatement = (message) => {
    for (const { option, pattern } of this.#matchers) {
      const match = matchOf(option, pattern, message);
      if (match) return { from: match.index, to: match.index + match[0].length };
    }
    return undefined;
  };

  /**
   * Adds to a record what the options say about it.
   * @param text The entry as it stands in the log.
   * @param fileAndLine Called only for an error message.
   * @returns whether `--enter`, `--exit` or `--holds` matches
   * @throws UsageError if two of them match, and mean different things
   */
  apply(record: LogRecord, text: string, fileAndLine: () => string): boolean {
    const found = this.#bestMatch(record, text, fileAndLine);
    const change =
      found?.matcher.change ??
      (this.#matchers.length > 0 ? this.#changeWithoutOptions(record) : undefined);
    if (change !== undefined) record[ADDED.asked.change] = change;
    if (found) copyGroupsInto(record, found);
    // With `--enter 'BEGIN {key}'` alone, the exit `released lock orders` matches no slot. The name
    // that was understood without options is then used, so that both lines are about one lock.
    const builtInKey = this.#hasKeySlot ? record[ADDED.key] : undefined;
    if (builtInKey !== undefined) record[ADDED.asked.key] ??= builtInKey;
    for (const [name, find] of this.#nameFinders) {
      const value = find(record, text);
      if (value !== undefined) record[ADDED.asked[name]] = value;
    }
    return found !== undefined;
  }

  /**
   * If matchers with different meanings match, the one whose match contains the other wins, as
   * `unlocked` does over `locked`. Any other pair is a contradiction.
   */
  #bestMatch(record: LogRecord, text: string, fileAndLine: () => string): Match | undefined {
    let best: Match | undefined;
    for (const matcher of this.#matchers) {
      const found = matchIn(matcher, record, text);
      if (!found) continue;
      if (best?.matcher.change === matcher.change) continue;
      if (best && strictlyContains(best, found)) continue;
      if (best && !strictlyContains(found, best)) {
        throw new UsageError(
          `${fileAndLine()} fits both ${best.matcher.option} and ${matcher.option}`,
          {
            hint: 'Give more of each message, so that a line fits only one.',
          },
        );
      }
      best = found;
    }
    return best;
  }

  /**
   * For an entry that no option matches: the change that its own words state, or that a known
   * program means by them. Undefined if an option replaces that kind of message.
   */
  #changeWithoutOptions(record: LogRecord): string | undefined {
    const { enter, exit } = this.#asked;
    const isFromKnownProgram = record[ADDED.source] !== undefined;
    // With both `--enter` and `--exit`, the user has named all lines that count. Only a known
    // program, such as Patroni, can add others, such as `I am the leader`.
    if (enter !== undefined && exit !== undefined && !isFromKnownProgram) return undefined;
    const changeInMessage = record[ADDED.change];
    const change = changeInMessage ?? (isFromKnownProgram ? undefined : changeInFields(record));
    const isReplacedByOption = this.#asked[change as AskedChange] !== undefined;
    return isReplacedByOption ? undefined : change;
  }
}

/**
 * Writes the worker, the lock and the time that a pattern captured into the record. A slot's value
 * loses its quotes and trailing punctuation.
 */
const copyGroupsInto = (record: LogRecord, { matcher, groups }: Match): void => {
  for (const name of GROUP_NAMES) {
    const value = groups[name];
    if (value !== undefined) {
      record[ADDED.asked[name]] = matcher.isTemplate ? slotValue(value) : value;
    }
  }
};

/**
 * The first change that one of the log's own fields states clearly, as `event=lock.acquired` does.
 * A vague value, such as `got request`, does not count. A name with a space is that of a field that
 * we added.
 */
const changeInFields = (record: LogRecord): string | undefined =>
  Object.entries(record)
    .map(([name, value]) =>
      name.includes(' ') || !changeInField(value) || isVague(value)
        ? undefined
        : changeInField(value),
    )
    .find((change) => change !== undefined);

const strictlyContains = (outer: Span, inner: Span): boolean =>
  outer.from <= inner.from && outer.to >= inner.to && outer.to - outer.from > inner.to - inner.from;

const comparable = (value: string): string => value.toLowerCase().replaceAll(/\s+/g, ' ').trim();

const matcherOf = (change: AskedChange, typed: string): Matcher => {
  // `name` is set only for the form `event=acquired`.
  const [, name, value = ''] = (isTemplate(typed) ? null : /^([\w.@-]+)=(.*)$/.exec(typed)) ?? [];
  const pattern = patternOf(change, typed);
  return {
    change,
    option: `--${change} ${typed}`,
    // The text also matches literally, since a message that was copied from the log may have
    // brackets.
    pattern: isTemplate(typed)
      ? pattern
      : new RegExp(`${pattern.source}|${withAnySpaces(escapePattern(typed))}`, 'i'),
    isTemplate: isTemplate(typed),
    ...(name !== undefined && { field: { name, value: comparable(value) } }),
  };
};

/**
 * Tries a matcher on an entry. `event=acquired` compares a field if the entry has one of that name.
 * A template is tried on the decoded message first, such as the value of `msg` in a line of JSON,
 * since the raw entry may escape its quotes.
 */
const matchIn = (matcher: Matcher, record: LogRecord, text: string): Match | undefined => {
  const { option, pattern, field } = matcher;
  const value = field && fieldIn(record, field.name);
  if (value !== undefined) {
    return comparable(value) === field?.value
      ? { matcher, groups: {}, from: 0, to: text.length }
      : undefined;
  }
  const message = record[ADDED.text] ?? text;
  const [preferredText, fallbackText] = matcher.isTemplate ? [message, text] : [text, message];
  const match =
    matchOf(option, pattern, preferredText) ??
    (fallbackText === preferredText ? null : matchOf(option, pattern, fallbackText));
  if (!match) return undefined;
  // Positions count from the start of the whole entry, so that all matches can be compared.
  const offset = match.input === text ? 0 : Math.max(0, text.indexOf(message));
  const from = offset + match.index;
  return { matcher, groups: match.groups ?? {}, from, to: from + match[0].length };
};

/**
 * Turns the value of `--who` or `--key` into a function that finds that name in an entry. The value
 * is a pattern if it has a slot or the syntax of a regular expression, and otherwise the name of a
 * field.
 */
const fieldOrPattern = (
  option: string,
  typed: string,
): ((record: LogRecord, text: string) => string | undefined) => {
  const pattern =
    /[\\()[\]*+?|]/.test(typed) || isTemplate(typed) ? patternOf(option, typed) : undefined;
  const label = `--${option} ${typed}`;
  return (record, text) => {
    // An empty value says that the lines name none. With `--key ''`, all lines are about one lock.
    if (typed === '') return '';
    if (!pattern) return fieldIn(record, typed);
    // In a table, quotes within a cell are doubled.
    const match =
      matchOf(label, pattern, text) ??
      (text.includes('""') ? matchOf(label, pattern, text.replaceAll('""', '"')) : null);
    // The group named `who` or `key`, or else the first group, or else the whole match.
    const value = match?.groups?.[option] ?? match?.[1] ?? match?.[0];
    return value !== undefined && isTemplate(typed) ? slotValue(value) : value;
  };
};

/** The value of a field, by its whole name or by the last part of a dotted name, in any case. */
const fieldIn = (record: LogRecord, name: string): string | undefined => {
  if (Object.hasOwn(record, name)) return record[name];
  const wanted = name.toLowerCase();
  const found = Object.keys(record).find(
    (field) => field.toLowerCase() === wanted || field.toLowerCase().endsWith(`.${wanted}`),
  );
  return found === undefined ? undefined : record[found];
};

/**
 * Compiles a template, or a regular expression with or without slashes. Case and the number of
 * spaces are ignored.
 */
const patternOf = (option: string, typed: string): RegExp => {
  try {
    return isTemplate(typed)
      ? templatePattern(typed)
      : new RegExp(withAnySpaces(typed.replace(/^\/(.+)\/i?$/, '$1')), 'i');
  } catch (cause) {
    throw new UsageError(`--${option} ${typed}: not a valid regular expression`, {
      hint: 'Write it as in JavaScript, or put a backslash before a bracket.',
      cause,
    });
  }
};
