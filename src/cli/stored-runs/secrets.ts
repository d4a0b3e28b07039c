/**
 * Decides which of the user's texts may be written down, since reports and run folders often become
 * artifacts of a CI job. In doubt, a text counts as secret.
 */
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { tokensIn } from '../../testbed/privacy/key-tokens.ts';

const SECRET_WORDS =
  'secret|token|pass|pwd|key|auth|credential|cookie|bearer|private|salt|licen[cs]e';
const HAS_SECRET_WORD = new RegExp(`${SECRET_WORDS}|(?:^|[^a-z])(?:pw|pin)(?:$|[^a-z])`, 'i');

/**
 * Matches `user:password@` in a URL or in a data source name of Go, unless the password is a
 * variable such as `$PASSWORD`.
 */
const LOGIN = /:(?!\/\/|\$)[^\s@]+@/;

const PLACEHOLDERS = /\{[\w.-]+\}/g;
/** Such as `test`, `UTC`, `replicaSet`, `psycopg2` or `8080`. Random text is none of these. */
const PLAIN_WORD =
  /^(?:[A-Z]?[a-z]{1,16}(?:[A-Z][a-z]{2,16})?|[A-Z]{1,12}|\d{1,5}(?:ms|[smh])?|(?:v|mysql|psycopg|python)\d)$/;
/** More words than this may be a passphrase, unless they are part of an address. */
const MOST_WORDS = 3;

/** Such as `lib:vendor`, or `@config.yml` for a file with placeholders. */
export const namesFiles = (value: string): boolean =>
  value.replace(/^@/, '').split(delimiter).every(existsSync);

/**
 * Whether the value of a variable is plainly no secret: it is a path on this machine, an address of
 * the test's servers without a password, or a short setting such as `RAILS_ENV=test`.
 */
export const isPlainVariable = (name: string, value: string): boolean => {
  const text = value.replaceAll(PLACEHOLDERS, '');
  const hasPlaceholder = text !== value;
  const words = text.match(/[^-_.,:;/?&=+@]+/g) ?? [];
  if (namesFiles(value) || (hasPlaceholder && words.length === 0)) return true;
  if (HAS_SECRET_WORD.test(name) || HAS_SECRET_WORD.test(text) || LOGIN.test(value)) return false;
  const isShort = hasPlaceholder || words.length <= MOST_WORDS;
  return isShort && words.every((word) => PLAIN_WORD.test(word));
};

/** These names have a word such as `key`, and still stand for a setting. */
const SETTING_NAME =
  /_(?:PREFIX|SUFFIX|TTL|TIMEOUT|MODEL|HEADER|NAME|USER(?:NAME)?|UR[LI]|HOST|DOMAIN|FILE|PATH|METHOD|PROVIDER)$|(?:LOCK|CACHE|ROUTING)_KEY$/i;

export const isNameOfSecret = (name: string): boolean =>
  HAS_SECRET_WORD.test(name) && !SETTING_NAME.test(name);

/** A name such as `password` or `X-Api-Key`, followed by a value that is no variable. */
const NAMED_SECRET = new RegExp(
  `(?:${SECRET_WORDS})\\w*["']?(?:\\s*[=:]\\s*|(?<=(?:^|\\s)--?[\\w-]+)\\s+)(?!["']?(?:\\w+ )?[$\\{])\\S`,
  'i',
);
/** A login for curl, or a password for the clients of Redis and MySQL. */
const PASSWORD_FLAG =
  /\s(?:-u|--user)\s*["']?[^\s:]+:(?!\/\/|\$)\S|\bredis-cli\b.* -a (?!["']?\$)|\b(?:mysql|mariadb)\b.* -p\w/;
const RANDOM_TEXT = /(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{20,}/i;

/**
 * Whether a shell command seems to have a secret written into it, and not taken from a variable.
 */
export const seemsToHoldSecret = (command: string): boolean =>
  [LOGIN, NAMED_SECRET, PASSWORD_FLAG, RANDOM_TEXT].some((pattern) => pattern.test(command));

/** The rule for a value that the user has not marked as secret, such as a line of `.env`. */
export const looksLikeSecret = (name: string, value: string): boolean =>
  !isPlainVariable(name, value) &&
  (isNameOfSecret(name) || seemsToHoldSecret(value) || tokensIn(value).length > 0);

/** What precedes a password in a command or a configuration file. */
const BEFORE_PASSWORD = [
  /(?:pass(?:word|wd)?|pwd|secret|token|key|auth)["']?(?:\s*[=:]\s*|(?<=(?:^|\s-)[\w-]+) +)/,
  /\b(?:redis|valkey)-cli\b.*? -a /,
  /\b(?:mysql|mariadb|mongo)\w*\b.*? -p ?/,
];
const PASSWORD_VALUE = /"([^"$][^"]*)"|'([^']+)'|([^\s"'$-][^\s"']*)/;

/** The passwords that are written into a command, such as the value of `--requirepass`. */
export const passwordsIn = (command: string): string[] =>
  BEFORE_PASSWORD.flatMap(({ source }) => [
    ...command.matchAll(new RegExp(`${source}(?:${PASSWORD_VALUE.source})`, 'gim')),
  ]).map(([, ...groups]) => groups.join(''));
