/**
 * Parses the `date` of an entry in the baseline file, which users may write by hand in any common
 * form.
 */

import { orUndefined } from '../../model/or-undefined.ts';

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];

/** The date as `YYYY-MM-DD`, or undefined if the calendar has no such day. */
const isoDate = (year: number, month: number, day: number): string | undefined =>
  orUndefined(() => new Temporal.PlainDate(year, month, day).toString());

/**
 * Converts `21.12.2026`, `12/21/2026` or `Dec 21, 2026` to `2026-12-21`. Undefined if the text is
 * not a date, or ambiguous: `3/4/2026`.
 */
export const writtenDate = (text: string): string | undefined => {
  const yearFirst = /^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})(?:[T ].*)?$/.exec(text.trim());
  if (yearFirst) return isoDate(Number(yearFirst[1]), Number(yearFirst[2]), Number(yearFirst[3]));
  const yearLast = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4})$/.exec(text.trim());
  if (yearLast) {
    const firstNumber = Number(yearLast[1]);
    const secondNumber = Number(yearLast[3]);
    const year = Number(yearLast[4]);
    // With dots the day always comes first. Otherwise both orders are common.
    if (yearLast[2] === '.' || firstNumber > 12 || firstNumber === secondNumber)
      return isoDate(year, secondNumber, firstNumber);
    return secondNumber > 12 ? isoDate(year, firstNumber, secondNumber) : undefined;
  }
  const words = text.toLowerCase().match(/[a-z]+|\d+/g) ?? [];
  const month = MONTHS.findIndex((name) => words.some((word) => word.startsWith(name))) + 1;
  const [day, year] = words.filter((word) => /^\d+$/.test(word)).map(Number);
  return month > 0 && day !== undefined && year !== undefined && year > 1_000
    ? isoDate(year, month, day)
    : undefined;
};
