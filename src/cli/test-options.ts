/**
 * The options that `redlock-chaos test` has in addition to those of `run`, such as `--request`,
 * `--ignore` and `--for`. The configuration file and `testLock` accept them too.
 */
import { Option } from 'commander';
import { UsageError } from '../model/errors.ts';
import { BREACH_NAMES, VIOLATIONS } from '../model/failures.ts';
import { QUESTION_IDS } from '../model/question.ts';
import type { Millis } from '../model/time.ts';
import { lengthOfTime, names, offering, oneOf, repeated } from './options.ts';
import { namesData } from './requests/service-flags.ts';
import type { RunFlags } from './run-flags.ts';

export interface TestFlags extends RunFlags {
  /**
   * The situations that the lock must survive, such as `long-work`. The report calls them
   * questions.
   */
  readonly require?: readonly string[];
  /**
   * Known bugs that do not fail the test, such as `release:foreign-delete`, and data that the
   * serial check leaves out, such as `column:orders.views`.
   */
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

/** The names of a table and of a column may contain further dots, as in `shop.orders.views`. */
const DATA_NAME = /^(?:table:[^.\s].*(?<!\.)|column:[^.\s].*\..*[^.])$/;

/**
 * Parses one value of `--ignore`: the name of a bug, `column:TABLE.COLUMN` or `table:TABLE`.
 * @throws UsageError
 */
export const bugNamed = (typed: string): string => {
  const name = typed.trim().toLowerCase();
  if (BUG_NAMES.includes(name) || DATA_NAME.test(name)) return name;
  if (namesData(name)) {
    throw new UsageError(`--ignore ${typed}: it names neither a table nor a table's column`, {
      hint: 'Such as column:orders.views or table:audit_log.',
    });
  }
  throw new UsageError(`--ignore ${typed}: no bug has this name`, {
    hint: 'The report names each bug, such as release:foreign-delete. For data, write column:orders.views or table:audit_log.',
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
  new Option('--request <request>', "'POST /path [body]' to race; may be repeated").argParser(
    repeated,
  ),
  new Option('--header <header>', "'Name: value' for every request").argParser(repeated),
  new Option('--prepare <command>', 'runs before the requests, such as a login'),
  new Option('--refused-if <regex>', 'a reply with such a body is a refusal'),
  new Option('--verify-serial', 'racing loads must end as they do in turn'),
  new Option('--state <command>', 'prints further data to compare, as JSON'),
  new Option('--show-values', 'reports may contain the values of rows'),
  new Option('--require <questions>', 'the questions that it must survive').argParser(
    eachName(QUESTION_IDS, questionNamed),
  ),
  new Option('--ignore <bugs>', 'known bugs, column:TABLE.COLUMN, table:TABLE').argParser(
    eachName(BUG_NAMES, bugNamed),
  ),
  new Option('--for <time>', 'the time limit; default: 10m').argParser(lengthOfTime('--for')),
];
