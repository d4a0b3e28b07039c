/**
 * Finds the files that a plain `docker compose` would merge with the one that the user names in
 * `--stack`, such as compose.override.yml. We pass files with `--file`, and Compose then reads only
 * the named ones, so we have to add the others ourselves.
 */

import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { variablesInEnvText } from '../../../model/env-text.ts';
import { orUndefined } from '../../../model/or-undefined.ts';
import { readUserText } from '../../../model/user-file.ts';

type Variables = Readonly<Record<string, string | undefined>>;

const DEFAULT_NAME = /^(docker-)?compose\.ya?ml$/;
/** Compose takes the first that exists, whichever default name the main file has. */
const OVERRIDES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

/** Empty if the file cannot be read, which Compose reports. */
const dotEnvIn = (folder: string): Variables =>
  orUndefined(() => variablesInEnvText(readUserText(join(folder, '.env')))) ?? {};

/**
 * The files to pass to Compose. If the user has named several, they are taken as they are. A single
 * file is followed by the rest of COMPOSE_FILE if that list begins with it, or else by its override
 * file.
 */
export const filesToMerge = (
  named: readonly string[],
  environment: Variables = process.env,
): readonly string[] => {
  const [file, ...others] = named;
  if (file === undefined || others.length > 0) return named;
  const folder = dirname(file);
  const { COMPOSE_FILE = '', COMPOSE_PATH_SEPARATOR } = { ...dotEnvIn(folder), ...environment };
  const [first, ...listed] = COMPOSE_FILE.split(COMPOSE_PATH_SEPARATOR || delimiter).map((path) =>
    isAbsolute(path) ? path : join(folder, path),
  );
  if (resolve(first ?? '') === resolve(file)) return [file, ...listed];
  const override = OVERRIDES.map((name) => join(folder, name)).find((path) => existsSync(path));
  return override !== undefined && DEFAULT_NAME.test(basename(file)) ? [file, override] : named;
};
