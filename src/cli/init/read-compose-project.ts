/**
 * Has Compose read a project for `init`. A fresh checkout often cannot be read in full, so this
 * makes a missing `.env` from its example, and explains services that need a profile.
 */
import { constants, copyFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { parseDocument } from 'yaml';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { list } from '../../model/phrases.ts';
import { filesToMerge } from '../../servers/runtime/stack/compose-files.ts';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import { commandToCopyExample, exampleOf } from '../../servers/runtime/stack/env-files.ts';
import { type Project, readProject } from '../../servers/runtime/stack/project.ts';
import { filesInFolder } from '../../testbed/project-files.ts';

/** The services of a file as they are written, since Compose omits those of inactive profiles. */
const writtenServicesIn = (file: string): [string, Readonly<Record<string, unknown>>][] => {
  try {
    const { services } = parseDocument(filesInFolder('.').read(file), { merge: true }).toJS();
    return Object.entries(services).flatMap(([name, service]) =>
      isRecord(service) ? [[name, service]] : [],
    );
  } catch {
    return []; // Only Compose decides whether the file is valid.
  }
};

/** A variable without a default, such as `$TAG` or `${TAG:?}`. `$$` is a plain dollar sign. */
const NEEDED_VARIABLE = /(?<!\$)\$(?:([A-Za-z_]\w*)|\{(\w+)(?:\}|:?\?))/g;

/** The files with variables that Compose needs for this one. */
const envFilesOf = (file: string): string[] => {
  const merged = filesToMerge([file]);
  const named = merged
    .flatMap(writtenServicesIn)
    .flatMap(([, service]) => service['env_file'] ?? [])
    .map((entry) => (isRecord(entry) ? entry['required'] !== false && entry['path'] : entry))
    .filter((path) => typeof path === 'string');
  const text = merged
    .map(filesInFolder('.').read)
    .join('\n')
    .replace(/(^|\s)#.*/g, '');
  const needsDotEnv = [...text.matchAll(NEEDED_VARIABLE)].some(
    ([, bare, braced = '']) => process.env[bare ?? braced] === undefined,
  );
  const paths = [...(needsDotEnv ? ['.env'] : []), ...named];
  return [...new Set(paths.map((path) => relative('.', resolve(dirname(file), path))))];
};

interface Copy {
  readonly path: string;
  readonly example: string;
}

/**
 * Makes each missing file that Compose needs from its example, as the project's README would tell
 * the user to. A file outside the working folder is left to the user.
 */
export const copyMissingEnvFiles = (file: string): Copy[] =>
  envFilesOf(file).flatMap((path) => {
    const example = exampleOf(path);
    if (example === undefined || path.startsWith('..')) return [];
    try {
      copyFileSync(example, path, constants.COPYFILE_EXCL);
      return [{ path, example }];
    } catch {
      return []; // Reading the project then says which file is missing.
    }
  });

/** A sentence about the services that are missing because of their profiles, if there are any. */
export const profilesNoteOf = (project: Project): string | undefined => {
  const inactive = project.files
    .flatMap(writtenServicesIn)
    .filter(([name, { profiles }]) => Array.isArray(profiles) && !(name in project.services));
  if (inactive.length === 0) return undefined;
  const names = [...new Set(inactive.map(([name]) => name))];
  const profiles = new Set(inactive.map(([, service]) => [service['profiles']].flat()[0]));
  return `Compose leaves out ${list(names)}, because of \`profiles\`. To change that, add ${[...profiles].join(',')} to COMPOSE_PROFILES in .env.`;
};

/** A sentence about the variables that Compose has left empty, if there are any. */
export const unsetNoteOf = ({ unsetVariables = [], files }: Project): string | undefined => {
  if (unsetVariables.length === 0) return undefined;
  const copyCommand = commandToCopyExample(join(dirname(files[0] ?? ''), '.env'));
  const start = copyCommand ? `, which you can make with ${copyCommand}` : '';
  return `Compose has no value for ${list(unsetVariables)}. If the test needs one, put it into .env${start}.`;
};

/** The errors of `readProject` begin with `--stack`, which a user of `init` has not typed. */
const readNamedFile = (file: string): Project => {
  try {
    return readProject([file]);
  } catch (cause) {
    if (!(cause instanceof UsageError)) throw cause;
    const { message, hint } = cause;
    throw new UsageError(message.replace(/^--stack /, ''), { ...(hint && { hint }), cause });
  }
};

/** @throws UsageError, or InfrastructureError if Compose is not installed */
export const readComposeProject = (file: string): Project => {
  if (!lookForCompose()) {
    throw new InfrastructureError(`${file} needs Docker Compose 2 or later`, {
      hint: 'Install it (https://docs.docker.com/compose/install/).',
    });
  }
  return readNamedFile(file);
};
