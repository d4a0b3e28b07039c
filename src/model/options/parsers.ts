/**
 * Parsers for the values of command-line options, shared by all commands. An invalid value throws a
 * `UsageError` that names the option. For an option that may be repeated, commander passes the
 * result so far as the second argument, `before`.
 */

import { isIP } from 'node:net';
import { extname } from 'node:path';
import { UsageError } from '../errors.ts';
import { parseTime, type TimeLimits } from '../length-of-time.ts';
import { LONGEST_TIMEOUT } from '../long-wait.ts';
import { FAILOVERS_OF_ONE_SERVER, TREE_NAMES } from '../name-tree.ts';
import type { Millis } from '../time.ts';
import type { ValueForm } from './option.ts';
import { isDatabaseAddress, isServerAddress } from './rules.ts';

/** Says what a parser takes, for the JSON schema of the configuration file. */
export const taking = <Parser extends (text: string, before: never) => unknown>(
  form: ValueForm,
  parse: Parser,
) => Object.assign(parse, { form });

export const wholeNumber = (option: string, most?: number) =>
  taking({ kind: 'integer', most }, (text: string): number => {
    const value = Number(text);
    if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(value)) {
      throw new UsageError(`${option} ${text}: not a whole number`);
    }
    if (most !== undefined && value > most) {
      throw new UsageError(`${option} ${text}: too many`, { hint: `Give ${most} or fewer.` });
    }
    return value;
  });

/** In a list of completions, a placeholder for the folders of earlier runs. */
export const RUN_FOLDERS = '.redlock-chaos/*/';

/**
 * Attaches values to a parser, which Tab completion then suggests. The parser may accept other
 * values too.
 */
export const offering = <Parser extends (text: string, before: never) => unknown>(
  values: readonly string[],
  parse: Parser,
): Parser & { readonly values: readonly string[] } =>
  Object.assign(((text, before) => parse(text, before)) as Parser, { values });

export const oneOf = <T extends string>(option: string, choices: readonly T[]) =>
  taking(
    { kind: 'choice', choices },
    offering(choices, (text: string): T => {
      const choice = choices.find((candidate) => candidate === text);
      if (choice === undefined) {
        throw new UsageError(`${option} ${text}: not known`, {
          hint: `One of: ${choices.join(', ')}.`,
        });
      }
      return choice;
    }),
  );

export const ipAddress =
  (option: string) =>
  (text: string): string => {
    if (isIP(text) === 0) throw new UsageError(`${option} ${text}: not an IP address`);
    return text;
  };

/**
 * Collects `name=value` given any number of times.
 * @throws UsageError
 */
export const nameAndValue =
  (option: string) =>
  (text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> => {
    const equalsIndex = text.indexOf('=');
    if (equalsIndex < 1) throw new UsageError(`${option} ${text}: not name=value`);
    return { ...before, [text.slice(0, equalsIndex)]: text.slice(equalsIndex + 1) };
  };

/**
 * Parses `--env`. `NAME=value` sets a variable, and `NAME` alone copies it from our own
 * environment.
 * @throws UsageError
 */
export const variable = (
  text: string,
  before: Readonly<Record<string, string>> = {},
): Record<string, string> => {
  if (text.includes('=')) return nameAndValue('--env')(text, before);
  const value = process.env[text];
  if (value === undefined) {
    throw new UsageError(`--env ${text}: there is no such variable in your environment`, {
      hint: `Export it in your shell, or write --env ${text}=value.`,
    });
  }
  return { ...before, [text]: value };
};

/**
 * Parses `--accept 'pause-holder: jobs are idempotent'`: a scenario, and the reason why its failure
 * is accepted.
 * @throws UsageError
 */
export const acceptance = (
  text: string,
  before: Readonly<Record<string, string>> = {},
): Record<string, string> => {
  const [, scenario, reason] = /^\s*([^\s:]+)\s*:\s*(\S.*)$/.exec(text) ?? [];
  if (scenario === undefined || reason === undefined) {
    throw new UsageError(`--accept ${text}: the reason is missing`, {
      hint: "Give the scenario and the reason, as in --accept 'pause-holder: jobs are idempotent'.",
    });
  }
  return { ...before, [scenario]: reason };
};

/**
 * Parses `--shard 2/4`, which means the second of four parts.
 * @throws UsageError
 */
export const shard = (text: string): { readonly index: number; readonly total: number } => {
  const [, index = 0, total = 0] = (/^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= total) return { index, total };
  const isCountedFromZero = total > 0 && index === 0;
  throw new UsageError(
    `--shard ${text}: ${isCountedFromZero ? 'parts are counted from 1' : 'not a part'}`,
    {
      hint: isCountedFromZero
        ? `Add 1 to an index that begins with 0: --shard $((INDEX + 1))/${total}.`
        : 'Such as --shard 2/4: the second of four.',
    },
  );
};

/** Parses a length of time, such as `500ms`, `1m30s` or `1h`. */
export const lengthOfTime = (option: string, limits: TimeLimits = {}) =>
  taking({ kind: 'time', ...limits }, (text: string): Millis => parseTime(option, text, limits));

/** Checks a length of time, but keeps its text, which is what a run stores for some options. */
export const timeAsWritten = (option: string, limits: TimeLimits) =>
  taking({ kind: 'time', ...limits }, (text: string): string => {
    parseTime(option, text, limits);
    return text;
  });

export const timeout = (option: string) => lengthOfTime(option, { most: LONGEST_TIMEOUT });

/** These three describe one name in a list to the JSON schema. */
export const MODULE_PATTERN = '[^,]*[/\\\\][^,]*|[^,]+\\.[cm]?[jt]s';
export const SCENARIO_FILE_PATTERN = `${MODULE_PATTERN}|[^,]+\\.(?:ya?ml|json)`;
const KIND_OF_SERVER_PATTERN = `recovery/(?:${FAILOVERS_OF_ONE_SERVER.join('|')})-[^,/]+`;

const MODULE_EXTENSIONS = ['.mjs', '.js', '.cjs', '.ts', '.mts', '.cts'];
/** Whether the name is the path of a user's module, rather than a built-in lock or report. */
export const isModule = (name: string): boolean =>
  /[/\\]/.test(name) || MODULE_EXTENSIONS.includes(extname(name));

/** Collects names given with spaces, with commas, or by repeating the option. */
export const names = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  ...text.split(',').filter((name) => name !== ''),
];

/** Collects the names of groups and scenarios. They are looked up later. */
export const treeNames = ({ takesAll = false, takesFiles = false } = {}) =>
  taking(
    {
      kind: 'names',
      others: [KIND_OF_SERVER_PATTERN, ...(takesFiles ? [SCENARIO_FILE_PATTERN] : [])],
    },
    offering(takesAll ? ['all', ...TREE_NAMES] : TREE_NAMES, names),
  );

export const tableNames = (text: string, before: readonly string[] = []): string[] => {
  const tables = text.split(/[\s,]+/).filter((name) => name !== '');
  if (tables.length > 0) return [...new Set([...before, ...tables])];
  throw new UsageError('--count: it names no table', { hint: 'Such as --count orders,receipts.' });
};

export const repeated = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  text,
];

/**
 * Collects the values of `--allow-database`. The error does not quote an invalid one, since it may
 * have a password.
 */
export const databaseAddresses = (text: string, before?: readonly string[]): string[] => {
  if (isDatabaseAddress(text)) return repeated(text, before);
  throw new UsageError('--allow-database takes an address, without a scheme or a login', {
    hint: 'Give a host with its port, as in localhost:5432, or the path of a Unix socket or a SQLite file.',
  });
};

/** Collects the values of `--allow-server`. */
export const serverAddresses = (text: string, before?: readonly string[]): string[] => {
  if (isServerAddress(text)) return repeated(text, before);
  throw new UsageError('--allow-server takes an address, without a scheme or a path', {
    hint: 'Give a host with its port, as in localhost:8080.',
  });
};

/** Collects the values of `--allow-write`. An empty one would stand for the whole project. */
export const writableFolders = (text: string, before?: readonly string[]): string[] => {
  if (text !== '') return repeated(text, before);
  throw new UsageError('--allow-write names no folder', { hint: 'Such as --allow-write storage.' });
};

/**
 * Collects the commands of `--load`.
 * @throws UsageError for a value such as `POST /orders`, which belongs to `--request`
 */
export const loadCommands = (text: string, before?: readonly string[]): string[] => {
  const [request] = /^(?:GET|POST|PUT|PATCH|DELETE) \/[^\s?]*/.exec(text) ?? [];
  if (request !== undefined) {
    throw new UsageError(`--load takes a shell command, but '${request}' is an HTTP request`, {
      hint: 'Give it to --request instead.',
    });
  }
  return repeated(text, before);
};

export const anyText = (text: string): string => text;

/**
 * The outcomes that `--expect` can demand. `violated` also takes a suffix, as in
 * `violated:mutual-exclusion`.
 */
export const EXPECTED = ['holds', 'violated', 'unavailable', 'any'] as const;
