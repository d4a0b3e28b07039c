/**
 * Has Compose read a project for `init`. A fresh checkout often cannot be read in full, so this
 * makes the files without which Compose refuses it, and explains what Compose has left out.
 */
import { constants, copyFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { list } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import {
  commandToCopyExample,
  exampleOf,
  MissingEnvFileError,
} from '../../servers/runtime/stack/env-files.ts';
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

const dotEnvBeside = (file: string): string => join(dirname(file), '.env');

/** A sentence about the variables that Compose has left empty, if there are any. */
export const unsetNoteOf = ({ unsetVariables = [], files }: Project): string | undefined => {
  if (unsetVariables.length === 0) return undefined;
  const start = `Compose has no value for ${list(unsetVariables)}. If the test needs one,`;
  const dotEnv = dotEnvBeside(files[0] ?? '');
  const copyCommand = commandToCopyExample(dotEnv);
  const example = exampleOf(dotEnv);
  if (example === undefined) {
    return `${start} put it into .env${copyCommand ? `, which you can make with ${copyCommand}` : ''}.`;
  }
  return `${start} write \`COMPOSE_ENV_FILES=${shellWords([example])}\` before its command. Or make a .env with ${copyCommand}, which also applies to your own containers.`;
};

interface Copy {
  readonly path: string;
  readonly example: string;
}

/** Undefined if the file exists, has no example, or is outside the working folder. */
const copyExample = (path: string): Copy | undefined => {
  const example = exampleOf(path);
  if (example === undefined || path.startsWith('..')) return undefined;
  try {
    copyFileSync(example, path, constants.COPYFILE_EXCL);
    return { path, example };
  } catch {
    return undefined; // Compose's complaint then says which file is missing.
  }
};

export const removeCopies = (copies: readonly Copy[]): void => {
  for (const { path } of copies) rmSync(path);
};

interface ComposeProject {
  readonly project: Project;
  /** The files that were made from their examples. */
  readonly copies: readonly Copy[];
}

/**
 * A file is made only after Compose has refused the project without it. A project that Compose
 * accepts may be in use, and a new `.env` would override its defaults, and could rename its volumes.
 */
const readWithCopies = (file: string, copies: readonly Copy[]): ComposeProject => {
  try {
    return { project: readProject([file]), copies };
  } catch (cause) {
    const wanted = cause instanceof MissingEnvFileError ? cause.path : dotEnvBeside(file);
    const copy = cause instanceof UsageError && copyExample(wanted);
    if (copy) return readWithCopies(file, [...copies, copy]);
    removeCopies(copies);
    if (!(cause instanceof UsageError)) throw cause;
    // The errors of `readProject` begin with `--stack`, which a user of `init` has not typed.
    const { message, hint } = cause;
    throw new UsageError(message.replace(/^--stack /, ''), { ...(hint && { hint }), cause });
  }
};

/** @throws UsageError, or InfrastructureError if Compose is not installed. No copy is left then. */
export const readComposeProject = (file: string): ComposeProject => {
  if (!lookForCompose()) {
    throw new InfrastructureError(`${file} needs Docker Compose 2 or later`, {
      hint: 'Install it (https://docs.docker.com/compose/install/).',
    });
  }
  return readWithCopies(file, []);
};
