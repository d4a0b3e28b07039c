/**
 * Explains why Compose has refused a file. The cause is often a missing `.env` or `env_file`, since
 * teams keep those out of their repository, and commit an example to copy.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { UsageError } from '../../../model/errors.ts';
import { shellWords } from '../../../model/shell-words.ts';
import { damageInYaml } from '../../../model/text-damage.ts';
import { readUserText } from '../../../model/user-file.ts';
import { statOf } from './host-paths.ts';

export const EXAMPLE_WORD = /[-_.]?(example|sample|template|dist|tmpl|tpl|defaults?)/i;

const stemOf = (path: string): string =>
  basename(path).replace(EXAMPLE_WORD, '').replace(/^\./, '');

/** The examples beside a missing file whose names begin like its own. Empty if the file exists. */
const examplesOf = (file: string): string[] => {
  const folder = dirname(file);
  if (statOf(file) || !statOf(folder)?.isDirectory()) return [];
  return readdirSync(folder)
    .filter((name) => EXAMPLE_WORD.test(name) && stemOf(name).startsWith(stemOf(file)))
    .map((name) => join(folder, name));
};

/** The example for exactly this missing file, so `.env.example` and not `.env.example.mysql`. */
export const exampleOf = (file: string): string | undefined =>
  examplesOf(file).find((example) => stemOf(example) === stemOf(file));

/**
 * The command that makes a missing file from its example, in backticks: `cp .env.example .env`.
 * Undefined if the file exists, or has no example beside it.
 */
export const commandToCopyExample = (file: string): string | undefined => {
  const exact = exampleOf(file);
  // Without an exact example, the user must choose among the others.
  const sources = exact ? [exact] : examplesOf(file);
  const commands = sources.map((source) => `\`${shellWords(['cp', source, file])}\``);
  return commands.join(' or ') || undefined;
};

const MISSING_FILE = /env file (.+?) not found|[Ff]ailed to load (.+?): .*no such file/;

export class MissingEnvFileError extends UsageError {
  readonly path: string;

  constructor(option: string, path: string) {
    const copyCommand = commandToCopyExample(path);
    super(`${option}: its env_file ${path} does not exist`, {
      hint: copyCommand ? `Make it with ${copyCommand}.` : 'Create it, as for `docker compose up`.',
    });
    this.path = path;
  }
}

/**
 * The complaints in which Compose goes on to quote a value, which may be a secret. The groups are
 * the file and its line, or the key in the compose file.
 */
const UNREADABLE_FILE =
  /[Ff]ailed to (?:read|load) (.+?): (line \d+: )?(unterminated quoted value|unexpected character|[Ii]nvalid template)/;
const BAD_INTERPOLATION = /invalid interpolation format for ([^\s:]*[^\s:.])/i;

const complaintWithoutValue = (option: string, output: string): UsageError | undefined => {
  const [, key] = BAD_INTERPOLATION.exec(output) ?? [];
  if (key !== undefined) {
    return new UsageError(`${option}: invalid interpolation format for ${key}`, {
      hint: 'Write a plain dollar sign as $$.',
    });
  }
  const [, path, line = '', words = ''] = UNREADABLE_FILE.exec(output) ?? [];
  if (path === undefined) return undefined;
  // For an unclosed quote, Compose names the last line of the file.
  const place = words.startsWith('unterminated') ? '' : line;
  return new UsageError(`${option}: Compose cannot read ${relative('.', path)}: ${place}${words}`, {
    hint: '`docker compose config` shows the place.',
  });
};

/**
 * The error for a compose file that Compose has refused with this output.
 * @throws UsageError if one of the files cannot be opened
 */
export const composeComplaint = (files: readonly string[], output: string): UsageError => {
  const option = `--stack ${files.join(', ')}`;
  const line = output.trim().split('\n').at(-1)?.trim() || 'Compose has refused it';
  const [, path, pathInOlderMessage] = MISSING_FILE.exec(line) ?? [];
  const missing = path ?? pathInOlderMessage;
  if (missing !== undefined) return new MissingEnvFileError(option, relative('.', missing));
  const withoutValue = complaintWithoutValue(option, output);
  if (withoutValue) return withoutValue;
  for (const file of files.filter(statOf)) {
    const damage = damageInYaml(file, readUserText(file), line);
    if (damage) return damage;
  }
  const copyCommand = commandToCopyExample(join(dirname(files[0] ?? ''), '.env'));
  return new UsageError(`${option}: ${line}`, {
    hint: copyCommand
      ? `It may need a .env, which you can make with ${copyCommand}.`
      : 'Check it with `docker compose config`.',
  });
};
