/**
 * Applies `--enter`, `--exit`, `--holds`, `--who` and `--key`: fields of the log, or patterns for
 * its text.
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

/** As they were typed. Lines of a kind that is not given are read as without options. */
export interface AskedRoles {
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
const GROUPS = ['who', 'key', 'time'] as const;

export const namesMessages = (asked: AskedRoles): boolean =>
  ASKED_CHANGES.some((change) => asked[change] !== undefined);

interface Condition {
  readonly change: AskedChange;
  /** As on the command line. */
  readonly option: string;
  readonly pattern: RegExp;
  readonly isTemplate: boolean;
  readonly field?: { readonly name: string; readonly value: string };
}

interface Fit extends Span {
  readonly condition: Condition;
  readonly groups: Readonly<Record<string, string | undefined>>;
}

export class AskedLines {
  readonly #asked: AskedRoles;
  readonly #conditions: readonly Condition[];
  readonly #hasKeySlot: boolean;
  readonly #names: readonly (readonly [
    'who' | 'key',
    (record: LogRecord, text: string) => string | undefined,
  ])[];

  /** @throws UsageError for a pattern that cannot be read */
  constructor(asked: AskedRoles) {
    this.#asked = asked;
    this.#conditions = ASKED_CHANGES.flatMap((change) =>
      [asked[change] ?? []].flat().map((typed) => conditionOf(change, asSeen(typed))),
    );
    this.#hasKeySlot =
      asked.key === undefined &&
      this.#conditions.some(({ pattern }) => pattern.source.includes('(?<key>'));
    this.#names = (['who', 'key'] as const).flatMap((name) => {
      const typed = asked[name];
      return typed === undefined ? [] : [[name, fieldOrPattern(name, asSeen(typed))] as const];
    });
  }

  /** Where in a message one of the patterns fits. */
  readonly spanIn: FindStatement = (message) => {
    for (const { option, pattern } of this.#conditions) {
      const match = matchOf(option, pattern, message);
      if (match) return { from: match.index, to: match.index + match[0].length };
    }
    return undefined;
  };

  /**
   * Adds what the options say to a record. `text`: the entry as it stands in the log. `place`: its
   * file and line.
   * @returns whether one of the patterns for messages fits
   * @throws UsageError if two fit, and mean different things
   */
  apply(record: LogRecord, text: string, place: () => string): boolean {
    const fit = this.#bestFit(record, text, place);
    const change =
      fit?.condition.change ??
      (this.#conditions.length > 0 ? this.#unaskedChange(record) : undefined);
    if (change !== undefined) record[ADDED.asked.change] = change;
    for (const name of fit ? GROUPS : []) {
      const value = fit?.groups[name];
      if (value !== undefined) {
        record[ADDED.asked[name]] = fit?.condition.isTemplate ? slotValue(value) : value;
      }
    }
    // One message may have a slot for the lock, and another plain wording.
    const ownKey = this.#hasKeySlot ? record[ADDED.key] : undefined;
    if (ownKey !== undefined) record[ADDED.asked.key] ??= ownKey;
    for (const [name, find] of this.#names) {
      const value = find(record, text);
      if (value !== undefined) record[ADDED.asked[name]] = value;
    }
    return fit !== undefined;
  }

  /** `unlocked` beats the `locked` in it. Any other pair is a contradiction. */
  #bestFit(record: LogRecord, text: string, place: () => string): Fit | undefined {
    let best: Fit | undefined;
    for (const condition of this.#conditions) {
      const fit = fitOf(condition, record, text);
      if (!fit || (best && (best.condition.change === condition.change || contains(best, fit)))) {
        continue;
      }
      if (best && !contains(fit, best)) {
        throw new UsageError(
          `${place()} fits both ${best.condition.option} and ${condition.option}`,
          {
            hint: 'Give more of each message, so that a line fits only one.',
          },
        );
      }
      best = fit;
    }
    return best;
  }

  /** What plain wording or a known source says, unless an option replaces it. */
  #unaskedChange(record: LogRecord): string | undefined {
    const { enter, exit } = this.#asked;
    if (enter !== undefined && exit !== undefined && record[ADDED.source] === undefined) {
      return undefined;
    }
    const change =
      record[ADDED.change] ??
      (record[ADDED.source] === undefined ? changeInFields(record) : undefined);
    return change !== undefined && this.#asked[change as AskedChange] === undefined
      ? change
      : undefined;
  }
}

const changeInFields = (record: LogRecord): string | undefined =>
  Object.entries(record)
    .map(([name, value]) =>
      name.includes(' ') || !changeInField(value) || isVague(value)
        ? undefined
        : changeInField(value),
    )
    .find((change) => change !== undefined);

const contains = (outer: Span, inner: Span): boolean =>
  outer.from <= inner.from && outer.to >= inner.to && outer.to - outer.from > inner.to - inner.from;

const comparable = (value: string): string => value.toLowerCase().replaceAll(/\s+/g, ' ').trim();

const conditionOf = (change: AskedChange, typed: string): Condition => {
  const [, name, value = ''] = (isTemplate(typed) ? null : /^([\w.@-]+)=(.*)$/.exec(typed)) ?? [];
  const pattern = patternOf(change, typed);
  return {
    change,
    option: `--${change} ${typed}`,
    // A message that was copied from the log may have brackets.
    pattern: isTemplate(typed)
      ? pattern
      : new RegExp(`${pattern.source}|${withAnySpaces(escapePattern(typed))}`, 'i'),
    isTemplate: isTemplate(typed),
    ...(name !== undefined && { field: { name, value: comparable(value) } }),
  };
};

/**
 * `event=acquired` compares a field if the log has one of that name. A template is for the message,
 * whose quotes the entry may escape.
 */
const fitOf = (condition: Condition, record: LogRecord, text: string): Fit | undefined => {
  const { option, pattern, field } = condition;
  const value = field && fieldIn(record, field.name);
  if (value !== undefined) {
    return comparable(value) === field?.value
      ? { condition, groups: {}, from: 0, to: text.length }
      : undefined;
  }
  const message = record[ADDED.text] ?? text;
  const [first, second] = condition.isTemplate ? [message, text] : [text, message];
  const match =
    matchOf(option, pattern, first) ?? (second === first ? null : matchOf(option, pattern, second));
  if (!match) return undefined;
  const from = match.index + (match.input === text ? 0 : Math.max(0, text.indexOf(message)));
  return { condition, groups: match.groups ?? {}, from, to: from + match[0].length };
};

const fieldOrPattern = (
  option: string,
  typed: string,
): ((record: LogRecord, text: string) => string | undefined) => {
  const pattern =
    /[\\()[\]*+?|]/.test(typed) || isTemplate(typed) ? patternOf(option, typed) : undefined;
  const label = `--${option} ${typed}`;
  return (record, text) => {
    // All lines are about one lock.
    if (typed === '') return '';
    if (!pattern) return fieldIn(record, typed);
    // In a table, quotes within a cell are doubled.
    const match =
      matchOf(label, pattern, text) ??
      (text.includes('""') ? matchOf(label, pattern, text.replaceAll('""', '"')) : null);
    const value = match?.groups?.[option] ?? match?.[1] ?? match?.[0];
    return value !== undefined && isTemplate(typed) ? slotValue(value) : value;
  };
};

/** By its whole name, or by the last part of it. */
const fieldIn = (record: LogRecord, name: string): string | undefined => {
  if (Object.hasOwn(record, name)) return record[name];
  const wanted = name.toLowerCase();
  const found = Object.keys(record).find(
    (field) => field.toLowerCase() === wanted || field.toLowerCase().endsWith(`.${wanted}`),
  );
  return found === undefined ? undefined : record[found];
};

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
