/** Checks for the values of options that no parser has seen: those of the API, and stored ones. */
import { LONGEST_TIMEOUT } from '../long-wait.ts';
import { redisVersionIn } from '../redis-version.ts';

/** What an option accepts: a description for the error message, and the check itself. */
export type OptionRule = readonly [expected: string, isValid: (value: unknown) => boolean];

/** Does not use `instanceof`, because jest runs tests in a VM context with its own `Object`. */
export const isPlainObject = (value: unknown): value is Record<string, unknown> =>
  Object.prototype.toString.call(value) === '[object Object]';

const isText = (value: unknown): boolean => typeof value === 'string';

export const isNames = (value: unknown): boolean =>
  Array.isArray(value) && value.length > 0 && value.every(isText);

export const text = (expected: string): OptionRule => [expected, isText];

/** A list of strings, which may be empty. */
export const listOf = (expected: string): OptionRule => [
  expected,
  (value) => Array.isArray(value) && value.every(isText),
];

/** For a value whose details are checked later, by the code that reads the configuration file. */
export const textOrStructure = (expected: string): OptionRule => [
  expected,
  (value) => isText(value) || (typeof value === 'object' && value !== null),
];

export const oneOfRule = (
  choices: readonly unknown[],
  expected = `one of ${choices.join(', ')}`,
): OptionRule => [expected, (value) => choices.includes(value)];

export const wholeNumberFrom = (minimum: number): OptionRule => [
  `a whole number, at least ${minimum}`,
  (value) => Number.isInteger(value) && Number(value) >= minimum,
];

/** An object whose values have one of these `types`, as `typeof` names them. */
export const recordOf = (expected: string, types: readonly string[]): OptionRule => [
  expected,
  (value) =>
    isPlainObject(value) &&
    Object.values(value).every((entry) => entry === undefined || types.includes(typeof entry)),
];

export const COMMAND = text('a shell command');
export const BOOLEAN = oneOfRule([true, false], 'true or false');
export const INFRA_RULE = oneOfRule(['auto', 'docker', 'local'], "'auto', 'docker' or 'local'");

/**
 * Accepts a host with an optional port, or the path of a socket or a file. A URL is refused, since
 * it may have a password, and a run stores these addresses.
 */
export const isDatabaseAddress = (value: unknown): boolean => {
  if (typeof value !== 'string' || value.includes('://')) return false;
  const [hostMatch, port] = /^(?:\[[\da-f:]+\]|[\w.-]+)(?::(\d+))?$/i.exec(value) ?? [];
  if (hostMatch) return port === undefined || (Number(port) > 0 && Number(port) < 2 ** 16);
  const isAbstractSocket = /^@[^@:]+$/.test(value);
  const isPath = /^[^@:]*\//.test(value);
  const isFileName = /^[^@:]+\.\w+$/.test(value);
  return isAbstractSocket || isPath || isFileName;
};

export const DATABASE_ADDRESSES: OptionRule = [
  "a list of addresses, such as ['localhost:5432']",
  (value) => Array.isArray(value) && value.every(isDatabaseAddress),
];

/** A host, with or without a port. A bare number is neither. */
export const isServerAddress = (value: unknown): boolean =>
  isDatabaseAddress(value) && /^(?!\d+$)[\w.:[\]-]+$/.test(String(value));

export const SERVER_ADDRESSES: OptionRule = [
  "a list of addresses, such as ['localhost:8080']",
  (value) => Array.isArray(value) && value.every(isServerAddress),
];

export const REDIS_VERSION: OptionRule = [
  "a version as a string, such as '8.4' or 'valkey:9'",
  (value) => typeof value === 'string' && redisVersionIn(value) !== undefined,
];

export const TIMEOUT: OptionRule = [
  'a number of milliseconds, from one second to 24 hours',
  (value) => typeof value === 'number' && value >= 1_000 && value <= LONGEST_TIMEOUT,
];

export const MILLIS_UP_TO_A_DAY: OptionRule = [
  'a whole number of milliseconds, from 1 to those of 24 hours',
  (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= LONGEST_TIMEOUT,
];
