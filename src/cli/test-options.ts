/**
 * The options that `redlock-chaos test` has in addition to those of `run`: `--require`, `--ignore`
 * and `--for`. The configuration file and `testLock` accept them too.
 */
import { Option } from 'commander';
import { UsageError } from '../model/errors.ts';
import { BREACH_NAMES, VIOLATIONS } from '../model/failures.ts';
import { QUESTION_IDS } from '../model/question.ts';
import type { Millis } from '../model/time.ts';
import { lengthOfTime, names, offering, oneOf } from './options.ts';
import type { RunFlags } from './run-flags.ts';

export interface TestFlags extends RunFlags {
  /**
   * The situations that the lock must survive, such as `long-work`. The report calls them
   * questions.
   */
  readonly require?: readonly string[];
  /** Known bugs that do not fail the test, such as `release:foreign-delete`. */
  readonly ignore?: readonly string[];
  /** The time limit of the whole test. */
  readonly for?: Millis;
}

/**
 * What `--ignore` accepts: the names of the broken rules and of the violations that reports show.
 */
const BUG_NAMES: readonly string[] = [...BREACH_NAMES, ...Object.keys(VIOLATIONS)];

/** @throws UsageError */
export const questionNamed = (name: string): string =>
  oneOf('--require', QUESTION_IDS)(name.trim().toLowerCase());

/** @throws UsageError */
export const bugNamed = (typed: string): string => {
  const name = typed.trim().toLowerCase();
  if (BUG_NAMES.includes(name)) return name;
  throw new UsageError(`--ignore ${typed}: no bug has this name`, {
    hint: 'The report names each bug, such as release:foreign-delete.',
  });
};

/**
 * Makes a parser for a comma-separated, repeatable option. `parse` validates each name, and
 * `choices` are only suggested by Tab completion.
 */
const eachName = (choices: readonly string[], parse: (name: string) => string) =>
  offering(choices, (text: string, before: readonly string[] = []) =>
    names(text, before).map(parse),
  );

export const testOptions = (): Option[] => [
  new Option('--require <questions>', 'the questions that it must survive').argParser(
    eachName(QUESTION_IDS, questionNamed),
  ),
  new Option('--ignore <bugs>', 'known bugs, which do not fail the test').argParser(
    eachName(BUG_NAMES, bugNamed),
  ),
  new Option('--for <time>', 'the time limit; default: 10m').argParser(lengthOfTime('--for')),
];
