/**
 * Declares the options of built-in locks, which users set with `--lock-option name=value`. Each
 * option has a default and a description, and parses its own text.
 */

import { UsageError } from '../../model/errors.ts';
import { millisIn } from '../../model/length-of-time.ts';
import type { LockOption } from '../../model/lock.ts';

/**
 * The largest value: eleven days in milliseconds. A timer of more than 2^31 ms would fire at once.
 */
const MAX_VALUE = 1_000_000_000;

const numberIn = (text: string): number => (text.trim() === '' ? Number.NaN : Number(text));

interface NumberForm {
  /** NaN for a text of another form. */
  readonly parse: (text: string) => number;
  readonly wanted: string;
}

const optionOf = (
  name: string,
  fallback: number,
  meaning: string,
  { parse, wanted }: NumberForm,
): LockOption<number> => ({
  meaning: `${meaning} (${fallback})`,
  read({ [name]: text }) {
    if (text === undefined) return fallback;
    const value = parse(text);
    if (!(value >= 0 && value <= MAX_VALUE)) {
      throw new UsageError(`lock option ${name}=${text}: not ${wanted}`, {
        hint: `Give ${wanted} up to ${MAX_VALUE}, such as ${name}=${fallback}.`,
      });
    }
    return value;
  },
});

export const numberOption = (name: string, fallback: number, meaning: string): LockOption<number> =>
  optionOf(name, fallback, meaning, { parse: numberIn, wanted: 'a number' });

/** Takes a length of time such as `2s`, or a number of milliseconds. */
export const timeOption = (name: string, fallback: number, meaning: string): LockOption<number> =>
  optionOf(name, fallback, meaning, {
    parse: (text) => millisIn(text) ?? numberIn(text),
    wanted: 'a time with its unit, or a number of milliseconds',
  });

export const countOption = (name: string, fallback: number, meaning: string): LockOption<number> =>
  optionOf(name, fallback, meaning, {
    parse: (text) => (Number.isInteger(numberIn(text)) ? Number(text) : Number.NaN),
    wanted: 'a whole number',
  });

/** The first choice is the default. */
export const choiceOption = <T extends string>(
  name: string,
  choices: readonly [T, ...T[]],
  meaning: string,
): LockOption<T> => ({
  meaning: `${choices.join(' or ')}: ${meaning} (${choices[0]})`,
  read({ [name]: text = choices[0] }) {
    const choice = choices.find((candidate) => candidate === text);
    if (choice === undefined) {
      throw new UsageError(`lock option ${name}=${text}: not known`, {
        hint: `One of: ${choices.join(', ')}.`,
      });
    }
    return choice;
  },
});
