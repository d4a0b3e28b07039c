/**
 * Explains a missing `.env` or `env_file`. Teams keep those out of their repository, and commit an
 * example to copy, so a fresh checkout of their compose file often cannot be read.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { UsageError } from '../../../model/errors.ts';
import { shellWords } from '../../../model/shell-words.ts';
import { damageInYaml } from '../../../model/text-damage.ts';
import { readUserText } from '../../../model/user-file.ts';
import { statOf } from './host-paths.ts';

const EXAMPLE_WORD = /[-_.]?(example|sample|template|dist|tmpl|tpl|defaults?)/i;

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

/**
 * The error for a compose file that Compose has refused with this line.
 * @throws UsageError if one of the files cannot be opened
 */
export const composeComplaint = (files: readonly string[], line: string): UsageError => {
  const option = `--stack ${files.join(', ')}`;
  const [, path, pathInOlderMessage] = MISSING_FILE.exec(line) ?? [];
  const missing = path ?? pathInOlderMessage;
  if (missing !== undefined) {
    const file = relative('.', missing);
    const copyCommand = commandToCopyExample(file);
    return new UsageError(`${option}: its env_file ${file} does not exist`, {
      hint: copyCommand ? `Make it with ${copyCommand}.` : 'Create it, as for `docker compose up`.',
    });
  }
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
