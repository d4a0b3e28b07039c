/** The one parser for the lengths of time that users write, such as `500ms`, `1.5s` or `1m30s`. */

import { UsageError } from './errors.ts';
import { sum } from './sum.ts';
import type { Millis } from './time.ts';

/** From the largest to the smallest. */
const UNITS = [
  { symbol: 'w', spelling: 'w(?:eeks?)?', length: 604_800_000 },
  { symbol: 'd', spelling: 'd(?:ays?)?', length: 86_400_000 },
  { symbol: 'h', spelling: 'h(?:rs?|ours?)?', length: 3_600_000 },
  { symbol: 'm', spelling: 'm(?:in(?:ute)?s?)?', length: 60_000 },
  { symbol: 's', spelling: 's(?:ec(?:ond)?s?)?', length: 1_000 },
  { symbol: 'ms', spelling: 'ms', length: 1 },
] as const;

const HOW_TO_WRITE = 'Write a number with its unit, such as 500ms, 90s, 1m30s or 1h.';

/** Each unit at most once, and the larger ones first. */
const TIME_PATTERN = new RegExp(
  `^(?=\\d)${UNITS.map(({ spelling }) => `(?:(\\d{1,9}(?:\\.\\d+)?) *${spelling} *)?`).join('')}$`,
);

/** The JSON Schema of such a text. Editors show `errorMessage` in place of the pattern. */
export const timeJsonSchema = ({ isSigned = false } = {}) => ({
  type: 'string',
  pattern: TIME_PATTERN.source.replace('^', isSigned ? '^[+-]?' : '^'),
  errorMessage: HOW_TO_WRITE,
});

/** Undefined if the text is no length of time. */
export const millisIn = (text: string): Millis | undefined => {
  const [whole, ...counts] = TIME_PATTERN.exec(text.trim().toLowerCase()) ?? [];
  if (!whole) return undefined;
  return sum(UNITS.map(({ length }, index) => Number(counts[index] ?? 0) * length));
};

/** A whole number of milliseconds as a user would type it, such as `10m`. */
const timeAsText = (time: Millis): string => {
  const { symbol, length } = UNITS.find((unit) => time % unit.length === 0) ?? UNITS[5];
  return `${time / length}${symbol}`;
};

export interface TimeLimits {
  /** Default: 1 ms. */
  readonly least?: Millis;
  readonly most?: Millis;
  /**
   * Takes a number without a unit for milliseconds, from `LEAST_BARE_NUMBER` on. Any other such
   * number but 0 is refused, since `30` could mean 30 s or 30 ms.
   */
  readonly bareUnit?: 'ms';
}

export const LEAST_BARE_NUMBER = 1_000;

const withUnit = (option: string, text: string, bareUnit: TimeLimits['bareUnit']): string => {
  if (!/^\d+$/.test(text)) return text;
  const number = Number(text);
  if (number === 0 || (bareUnit && number >= LEAST_BARE_NUMBER)) return `${text}ms`;
  if (!bareUnit) return text;
  throw new UsageError(`${option} ${text}: the unit is missing`, {
    hint: `Write ${text}s or ${text}ms.`,
  });
};

/**
 * Parses the value of an option, and rounds it to whole milliseconds.
 * @throws UsageError if it is no length of time, or beyond the limits
 */
export const parseTime = (
  option: string,
  text: string,
  { least = 1, most = Number.POSITIVE_INFINITY, bareUnit }: TimeLimits = {},
): Millis => {
  const exact = millisIn(withUnit(option, text, bareUnit));
  if (exact === undefined) {
    throw new UsageError(`${option} ${text}: not a length of time`, {
      hint: HOW_TO_WRITE,
    });
  }
  const time = Math.round(exact);
  if (time < least) {
    throw new UsageError(`${option} ${text}: too short`, {
      hint: `Give ${timeAsText(least)} or more.`,
    });
  }
  if (time > most) {
    throw new UsageError(`${option} ${text}: too long`, {
      hint: `Give ${timeAsText(most)} or less.`,
    });
  }
  return time;
};
